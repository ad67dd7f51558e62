//! Gives the servers of a deployment the properties that were provided under another name, or pasted. Otherwise each
//! would count twice: once as a service, and once as a file.

use super::server::{Server, host};
use crate::known::ClusterDescription;
use crate::remark;

/// Merges files into the servers that they belong to, and reports the mounted files that are still missing.
pub(super) fn match_files(servers: Vec<Server>, known: &mut ClusterDescription) -> Vec<Server> {
    let has_candidates = servers.iter().any(lacks_properties);
    let (mut files, mut servers): (Vec<_>, Vec<_>) =
        servers.into_iter().partition(|server| has_candidates && !server.is_deployed);
    // A file with addresses such as `localhost` still belongs to one of the services whose file is missing.
    let rules: [fn(&Server, &Server) -> bool; 3] = [
        |server, file| lacks_properties(server) && is_at_its_address(server, file),
        |server, file| {
            !server.missing_properties.is_empty() && file.id().is_some() && server.id() == file.id()
        },
        |server, _| !server.missing_properties.is_empty(),
    ];
    for belongs in rules {
        files.retain(|file| {
            let Some(at) = servers.iter().position(|server| belongs(server, file)) else { return true };
            mount(file, at, &mut servers, known);
            false
        });
    }
    known
        .remarks
        .extend(servers.iter().flat_map(|server| &server.missing_properties).map(remark::missing_files));
    servers.extend(files);
    servers
}

/// A server without an id may have its properties in its image.
fn lacks_properties(server: &Server) -> bool {
    server.is_deployed && (!server.missing_properties.is_empty() || server.id().is_none())
}

fn is_at_its_address(server: &Server, file: &Server) -> bool {
    file.own_hosts().iter().any(|own| server.hosts.iter().any(|name| host(name) == *own))
}

/// Adds the file to the server at this index, and to all others that mount the same path.
fn mount(file: &Server, at: usize, servers: &mut [Server], known: &mut ClusterDescription) {
    let paths = servers[at].missing_properties.clone();
    for (index, server) in servers.iter_mut().enumerate() {
        if index == at || (!paths.is_empty() && server.missing_properties == paths) {
            server.missing_properties.clear();
            for (key, value) in &file.config {
                if server.prefers_file || !server.config.contains_key(key) {
                    server.config.insert(key.clone(), value.clone());
                }
            }
            let name = if ["", "-"].contains(&file.name.as_str()) { "server.properties" } else { &file.name };
            known.remarks.push(remark::matched_files(format!("{name} → {}", server.name)));
        }
    }
}

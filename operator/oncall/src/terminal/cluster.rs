//! The tools that describe the cluster's brokers: `kafka-cluster` and `kafka-broker-api-versions`.
//!
//! Source: `ClusterTool`, `BrokerApiVersionsCommand`.
//! Left out: the versions of each API, and the controllers' endpoints.

use super::args::Args;
use super::topics::ask;
use super::{Printed, Tool, table};
use crate::shift::Shift;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Command;
use kraftscope_tools::print::Query;

pub(super) const CLUSTER: Tool = Tool {
    name: "kafka-cluster",
    about: "Prints the cluster id or the registered brokers, and unregisters a broker.",
    options: &[
        ("cluster-id", "Prints the cluster id."),
        ("list-endpoints", "Lists the brokers."),
        ("unregister", "Removes the registration of the broker with this --id."),
        ("--include-fenced-brokers", "Also lists the fenced brokers."),
        ("--id ID", "For unregister."),
    ],
    run: cluster,
};

pub(super) const API_VERSIONS: Tool = Tool {
    name: "kafka-broker-api-versions",
    about: "Lists the brokers that respond.",
    options: &[],
    run: |shift, args| {
        shift.look();
        let line = |id: NodeId| {
            format!("{id}:9092 (id: {} rack: {} isFenced: false) -> (\n)\n", id.number(), rack(shift, id))
        };
        let lines: String = shift.live_brokers()?.into_iter().map(line).collect();
        Ok(lines + &args.remark("The versions of each API are not simulated."))
    },
};

fn rack(shift: &Shift, broker: NodeId) -> String {
    shift.history.genesis().rack_name(broker).map_or_else(|| "null".to_owned(), |rack| rack.to_string())
}

fn cluster(shift: &mut Shift, args: &Args) -> Printed {
    shift.metadata()?;
    match args.word_list()[..] {
        ["cluster-id"] => {
            let status = ask(shift, &Query::Status)?;
            let id = status.lines().find_map(|line| line.strip_prefix("ClusterId:"));
            Ok(format!("Cluster ID: {}\n", id.ok_or("No cluster ID found.")?.trim()))
        }
        ["list-endpoints"] => {
            shift.look();
            let brokers = shift.metadata()?.brokers.iter();
            let rows = brokers
                .filter(|(_, broker)| !broker.fenced || args.has("--include-fenced-brokers"))
                .map(|(&id, broker)| {
                    let state = if broker.fenced { "fenced" } else { "unfenced" };
                    [&id.number().to_string(), &id.to_string(), "9092", &rack(shift, id), state, "broker"]
                        .map(str::to_owned)
                });
            Ok(table(["ID", "HOST", "PORT", "RACK", "STATE", "ENDPOINT_TYPE"], rows))
        }
        ["unregister"] => {
            let broker = shift.broker(args.required("--id")?)?;
            shift.request([Command::UnregisterBroker(broker)])?;
            Ok(format!("Broker {} is no longer registered.\n", broker.number()))
        }
        _ => Err(args.usage("Expected one subcommand.")),
    }
}

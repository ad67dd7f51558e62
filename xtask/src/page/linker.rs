//! Joins a JavaScript module of `static` and everything that it imports into one file.
//!
//! Browsers remember a failed import. A retry can give a module a new address, but not the modules that it imports, so
//! a published module has no imports. Two linked modules therefore share no state.
//!
//! Left out: every form other than `import { a, b as c } from './relative.js'` and an `export` before a function, a
//! class or a constant. Other forms are errors.
use crate::shell;
use anyhow::{Context, Result, ensure};

/// A module with its imports.
#[derive(Debug)]
pub(crate) struct Linked {
    /// Statements that declare the module's exports as constants.
    pub(crate) script: String,
    /// Their names, separated by commas.
    exports: String,
}

impl Linked {
    /// The text of a module. Its exports come last, so a file that is cut short has none.
    pub(crate) fn module(&self) -> String {
        format!("{}export {{ {} }};\n", self.script, self.exports)
    }

    /// Removes comments and indentation, for a script that a first visit waits for. No string in it may contain `/*`
    /// or depend on its indentation.
    pub(crate) fn compact(self) -> Self {
        let code = super::without_comments(&self.script);
        let lines = code.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("//"));
        Self { script: lines.flat_map(|line| [line, "\n"]).collect(), ..self }
    }
}

/// Links the module at this path in `static`.
pub(crate) fn link(path: &str) -> Result<Linked> {
    link_with(path, &|path| shell::read(&shell::root().join("static").join(path)))
}

fn link_with(path: &str, read: &dyn Fn(&str) -> Result<String>) -> Result<Linked> {
    let mut linker = Linker { read, script: String::new(), linked: Vec::new(), importers: Vec::new() };
    let number = linker.add(path)?;
    let (_, exports) = linker.linked.swap_remove(number);
    Ok(Linked { script: format!("{}const {{ {exports} }} = $module{number};\n", linker.script), exports })
}

struct Linker<'a> {
    read: &'a dyn Fn(&str) -> Result<String>,
    script: String,
    /// The path and the exports of each module in `script`.
    linked: Vec<(String, String)>,
    /// The modules whose imports are being added.
    importers: Vec<String>,
}

impl Linker<'_> {
    /// Appends a module after its imports, in a scope of its own, and returns its number.
    fn add(&mut self, path: &str) -> Result<usize> {
        if let Some(number) = self.linked.iter().position(|(known, _)| known == path) {
            return Ok(number);
        }
        ensure!(!self.importers.iter().any(|it| it == path), "static/{path} imports itself: break the cycle");
        self.importers.push(path.to_owned());
        let source = (self.read)(path)?;
        let mut body = String::new();
        let mut exports = Vec::new();
        let mut lines = source.lines().zip(1..);
        while let Some((line, number)) = lines.next() {
            let unsupported =
                || format!("static/{path}:{number}: use a form listed in xtask/src/page/linker.rs");
            if line.starts_with("import ") {
                let mut statement = line.to_owned();
                while !statement.ends_with(';') {
                    statement += lines.next().with_context(unsupported)?.0;
                }
                let (names, target) = parse_import(&statement, path).with_context(unsupported)?;
                body += &format!("const {{{names}}} = $module{};", self.add(&target)?);
            } else if let Some(declaration) = line.strip_prefix("export ") {
                exports.push(declared_name(declaration).with_context(unsupported)?);
                body += declaration;
            } else {
                body += line;
            }
            body.push('\n');
        }
        self.importers.pop();
        let number = self.linked.len();
        let exports = exports.join(", ");
        self.script += &format!("const $module{number} = (() => {{\n{body}return {{ {exports} }};\n}})();\n");
        self.linked.push((path.to_owned(), exports));
        Ok(number)
    }
}

/// The imported names as a destructuring pattern, and the path of their module.
fn parse_import(statement: &str, importer: &str) -> Option<(String, String)> {
    let (names, target) = statement.strip_prefix("import {")?.strip_suffix("';")?.split_once("} from '")?;
    let mut path: Vec<&str> = importer.split('/').collect();
    path.pop();
    for part in target.split('/').filter(|part| *part != ".") {
        if part == ".." {
            path.pop()?;
        } else {
            path.push(part);
        }
    }
    Some((names.replace(" as ", ": "), path.join("/")))
}

fn declared_name(declaration: &str) -> Option<&str> {
    let keywords = ["function ", "async function ", "function* ", "async function* ", "class ", "const "];
    let rest = keywords.iter().find_map(|keyword| declaration.strip_prefix(keyword))?;
    rest.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
        .next()
        .filter(|name| !name.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn linked(entry: &str) -> Result<String> {
        let read = |path: &str| match path {
            "later/a.js" => Ok(entry.to_owned()),
            "b.js" => Ok("/** One. */\nexport const b = 1;".to_owned()),
            _ => anyhow::bail!("no {path}"),
        };
        Ok(link_with("later/a.js", &read)?.compact().module())
    }

    #[test]
    fn an_import_is_included_once_and_the_exports_come_last() {
        let entry =
            "import { b } from '../b.js';\nimport {\n b as c } from '../b.js';\nexport function a() {}";
        let expected = "const $module0 = (() => {\nconst b = 1;\nreturn { b };\n})();\n\
             const $module1 = (() => {\nconst { b } = $module0;\nconst { b: c } = $module0;\n\
             function a() {}\nreturn { a };\n})();\nconst { a } = $module1;\nexport { a };\n";
        assert_eq!(linked(entry).unwrap(), expected);
    }

    #[test]
    fn other_forms_and_cycles_are_errors_with_their_place() {
        for (entry, error) in [
            ("\nexport let a;", "static/later/a.js:2"),
            ("import * as b from '../b.js';", "static/later/a.js:1"),
            ("import { a } from './a.js';", "static/later/a.js imports itself"),
        ] {
            assert!(linked(entry).unwrap_err().to_string().starts_with(error), "{entry}");
        }
    }
}

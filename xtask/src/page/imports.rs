//! Shortens the names of a module's imports.
//!
//! wasm-bindgen ends each name with a hash, which does not compress, and writes it into both the module and its script.
use anyhow::Result;
use std::convert::Infallible;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{ImportSection, Module};
use wasmparser::{ImportSectionReader, Parser};

/// The start of the names that have a hash.
const PREFIX: &str = "__wbg_";

/// The script that provides the imports, which is changed along with the module.
struct Script(String);

/// Returns the module and its script with numbers instead of those names.
pub(super) fn shortened(module: &[u8], script: String) -> Result<(Vec<u8>, String)> {
    let mut script = Script(script);
    let mut short = Module::new();
    script.parse_core_module(&mut short, Parser::new(0), module)?;
    Ok((short.finish(), script.0))
}

impl Reencode for Script {
    type Error = Infallible;

    fn parse_import_section(
        &mut self,
        imports: &mut ImportSection,
        section: ImportSectionReader<'_>,
    ) -> Result<(), Error> {
        for (number, import) in section.into_imports().enumerate() {
            let import = import?;
            let mut name = import.name.to_owned();
            let property = format!(" {name}: ");
            if name.starts_with(PREFIX) && self.0.contains(&property) {
                name = format!("i{number}");
                self.0 = self.0.replace(&property, &format!(" {name}: "));
            }
            imports.import(import.module, &name, self.entity_type(import.ty)?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{EntityType, TypeSection};

    fn module(names: [&str; 3]) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], []);
        let mut imports = ImportSection::new();
        for name in names {
            imports.import("page", name, EntityType::Function(0));
        }
        let mut module = Module::new();
        module.section(&types).section(&imports);
        module.finish()
    }

    #[test]
    fn only_hashed_imports_that_the_script_defines_are_renamed() {
        let long = module(["start", "__wbg_now_0f3a", "__wbg_other_77c1"]);
        let (short, script) = shortened(&long, "{ start: f, __wbg_now_0f3a: g }".to_owned()).unwrap();
        assert_eq!(short, module(["start", "i1", "__wbg_other_77c1"]));
        assert_eq!(script, "{ start: f, i1: g }");
    }
}

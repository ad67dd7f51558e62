//! Sorts a module's functions by name, so that it compresses better.
//!
//! wasm-bindgen sorts them by size. By name, the instances of a generic function and the functions of one type are
//! neighbours, and so are their indices in the calls to them.
use anyhow::Result;
use std::collections::BTreeMap;
use std::convert::Infallible;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionSectionReader, KnownCustom, Name, Parser, Payload,
    TypeRef,
};

/// A permutation of the functions that the module defines. Imported functions come first and keep their indices.
struct Order {
    /// The old position of each definition, in the new order.
    definitions: Vec<usize>,
    /// The new index of each function.
    indices: Vec<u32>,
}

/// Returns the module with its functions sorted, and without their names or any other custom section.
pub(super) fn sorted(module: &[u8]) -> Result<Vec<u8>> {
    let (mut imported, mut defined, mut names) = (0, 0, BTreeMap::new());
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::FunctionSection(functions) => defined = functions.count() as usize,
            Payload::CustomSection(section) => names.extend(function_names(&section)?),
            _ => {}
        }
    }
    let mut definitions: Vec<usize> = (0..defined).collect();
    definitions.sort_by_key(|old| names.get(&(imported + old)));
    let mut indices: Vec<u32> = (0..(imported + defined) as u32).collect();
    for (new, old) in definitions.iter().enumerate() {
        indices[imported + old] = (imported + new) as u32;
    }
    let mut sorted = Module::new();
    Order { definitions, indices }.parse_core_module(&mut sorted, Parser::new(0), module)?;
    Ok(sorted.finish())
}

/// Each function's index and name, without the hash that differs between the instances of a generic function.
fn function_names<'a>(section: &CustomSectionReader<'a>) -> Result<Vec<(usize, &'a str)>> {
    let KnownCustom::Name(parts) = section.as_known() else { return Ok(Vec::new()) };
    let mut names = Vec::new();
    for part in parts {
        let Name::Function(functions) = part? else { continue };
        for function in functions {
            let wasmparser::Naming { index, name } = function?;
            names.push((index as usize, name.rsplit_once("::h").map_or(name, |(path, _)| path)));
        }
    }
    Ok(names)
}

impl Reencode for Order {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> Result<u32, Error> {
        Ok(self.indices[old as usize])
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        for old in &self.definitions {
            functions.function(types[*old]);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error> {
        let bodies = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.definitions
            .clone()
            .into_iter()
            .try_for_each(|old| self.parse_function_body(code, bodies[old].clone()))
    }

    fn parse_custom_section(&mut self, _: &mut Module, _: CustomSectionReader<'_>) -> Result<(), Error> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{ExportKind, ExportSection, Function, NameMap, NameSection, TypeSection};

    /// A module whose function `caller` is exported and calls the other one.
    fn module(caller: u32, names: &[&str]) -> Vec<u8> {
        let (mut types, mut functions) = (TypeSection::new(), FunctionSection::new());
        let (mut exports, mut code) = (ExportSection::new(), CodeSection::new());
        types.ty().function([], []);
        exports.export("start", ExportKind::Func, caller);
        for index in 0..2 {
            let mut body = Function::new([]);
            if index == caller {
                body.instructions().call(1 - caller);
            }
            body.instructions().end();
            functions.function(0);
            code.function(&body);
        }
        let mut module = Module::new();
        module.section(&types).section(&functions).section(&exports).section(&code);
        if !names.is_empty() {
            let (mut map, mut section) = (NameMap::new(), NameSection::new());
            (0..).zip(names).for_each(|(index, name)| map.append(index, name));
            section.functions(&map);
            module.section(&section);
        }
        module.finish()
    }

    #[test]
    fn calls_and_exports_follow_the_functions_that_move() {
        assert_eq!(sorted(&module(0, &["b::h01", "a::h02"])).unwrap(), module(1, &[]));
        assert_eq!(sorted(&module(0, &["a::h02", "a::h01"])).unwrap(), module(0, &[]));
    }
}

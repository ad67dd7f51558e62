//! Reorders the functions of a WebAssembly module so that it compresses better.
//!
//! Instances of a generic function are almost identical, but gzip finds a repetition only within 32 kB, and wasm-bindgen
//! sorts functions by size. Placing similar functions next to each other changes no instruction except the indexes of
//! functions and locals, so the module runs as before.
mod locals;
mod similarity;

use anyhow::{Result, anyhow};
use std::convert::Infallible;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};

/// The same module, with similar functions next to each other. It must not have debug information or a name section.
///
/// # Errors
/// Fails if the module is invalid.
pub fn reordered(wasm: &[u8]) -> Result<Vec<u8>> {
    let wasm =
        &locals::aligned(wasm).map_err(|error| anyhow!("cannot renumber the module's locals: {error}"))?;
    let mut imports = 0;
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imports += u32::from(matches!(import?.ty, TypeRef::Func(_) | TypeRef::FuncExact(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    let mut module = Module::new();
    Permutation::new(imports, similarity::order(&bodies))
        .parse_core_module(&mut module, Parser::new(0), wasm)
        .map_err(|error| anyhow!("cannot reorder the module's functions: {error}"))?;
    Ok(module.finish())
}

/// Copies a module with its own functions in another order. Imported functions come first, and keep their indexes.
struct Permutation {
    /// The old positions of the module's own functions, in their new order.
    order: Vec<usize>,
    /// Each function's new index, by its old one.
    indexes: Vec<u32>,
}

impl Permutation {
    fn new(imports: u32, order: Vec<usize>) -> Self {
        let mut indexes: Vec<u32> = (0..imports).collect();
        indexes.resize(imports as usize + order.len(), 0);
        for (new, old) in (imports..).zip(&order) {
            indexes[imports as usize + old] = new;
        }
        Self { order, indexes }
    }
}

impl Reencode for Permutation {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> Result<u32, Error> {
        Ok(self.indexes[old as usize])
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        for &old in &self.order {
            functions.function(types[old]);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error> {
        let bodies = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        for old in self.order.clone() {
            self.parse_function_body(code, bodies[old].clone())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{EntityType, ExportKind, ExportSection, Function, ImportSection, TypeSection};

    /// A module with one import. Each function calls the one with the given index, and then uses some constants.
    fn module(functions: &[(u32, [i32; 3])], exported: u32) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], []);
        let mut imports = ImportSection::new();
        imports.import("host", "log", EntityType::Function(0));
        let mut exports = ExportSection::new();
        exports.export("main", ExportKind::Func, exported);
        let mut signatures = FunctionSection::new();
        let mut code = CodeSection::new();
        for &(callee, constants) in functions {
            let mut function = Function::new([]);
            function.instructions().call(callee);
            for constant in constants {
                function.instructions().i32_const(constant).drop();
            }
            function.instructions().end();
            signatures.function(0);
            code.function(&function);
        }
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&signatures).section(&exports).section(&code);
        module.finish()
    }

    #[test]
    fn calls_and_exports_follow_a_function_that_moves() {
        let common = [1000, 2000, 3000];
        let other = [70, 80, 90];
        let before = module(&[(2, common), (0, other), (3, common)], 2);
        assert_eq!(reordered(&before).unwrap(), module(&[(3, common), (2, common), (0, other)], 3));
    }

    #[test]
    fn an_invalid_module_is_an_error() {
        assert!(reordered(b"not a module").is_err());
    }
}

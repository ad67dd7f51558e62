//! Gives the local variables of all functions the same indexes.
//!
//! A function's locals are numbered after its parameters, so the same code has different bytes in functions with
//! different signatures. Unused locals fill the gap to a fixed first index.

use std::convert::Infallible;
use wasm_encoder::reencode::{Error, Reencode, utils};
use wasm_encoder::{CodeSection, Function, Instruction, Module, ValType};
use wasmparser::{FunctionBody, Operator, Parser, Payload};

/// The index of the first `i32` local, which is usually the frame pointer. Few functions have more parameters.
const FIRST_I32: usize = 12;
/// The index of the first local of another type.
const FIRST_OTHER: usize = 64;

/// The same module, with renumbered locals.
pub(crate) fn aligned(wasm: &[u8]) -> Result<Vec<u8>, Error> {
    let mut module = Module::new();
    let mut alignment =
        Alignment { parameter_counts: parameter_counts(wasm)?.into_iter(), indexes: Vec::new() };
    alignment.parse_core_module(&mut module, Parser::new(0), wasm)?;
    Ok(module.finish())
}

/// The number of parameters of each of the module's own functions.
fn parameter_counts(wasm: &[u8]) -> wasmparser::Result<Vec<usize>> {
    let mut by_type = Vec::new();
    let mut by_function = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::TypeSection(section) => {
                for signature in section.into_iter_err_on_gc_types() {
                    by_type.push(signature?.params().len());
                }
            }
            Payload::FunctionSection(section) => {
                for index in section {
                    by_function.push(by_type[index? as usize]);
                }
            }
            _ => {}
        }
    }
    Ok(by_function)
}

struct Alignment {
    /// The counts of the functions that are still to be copied.
    parameter_counts: std::vec::IntoIter<usize>,
    /// The new index of each parameter and local of the current function, by its old one.
    indexes: Vec<u32>,
}

impl Reencode for Alignment {
    type Error = Infallible;

    fn parse_function_body(&mut self, code: &mut CodeSection, body: FunctionBody<'_>) -> Result<(), Error> {
        let parameters = self.parameter_counts.next().expect("every body has a signature");
        self.indexes = (0..parameters as u32).collect();
        let mut locals = Vec::new();
        for group in body.get_locals_reader()? {
            let (count, kind) = group?;
            let kind = self.val_type(kind)?;
            let first = if kind == ValType::I32 { FIRST_I32 } else { FIRST_OTHER };
            locals.resize(locals.len().max(first.saturating_sub(parameters)), ValType::I32);
            for _ in 0..count {
                self.indexes.push((parameters + locals.len()) as u32);
                locals.push(kind);
            }
        }
        let mut function = Function::new_with_locals_types(locals);
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            function.instruction(&self.parse_instruction(&mut operators)?);
        }
        code.function(&function);
        Ok(())
    }

    fn instruction<'a>(&mut self, operator: Operator<'a>) -> Result<Instruction<'a>, Error> {
        Ok(match operator {
            Operator::LocalGet { local_index } => Instruction::LocalGet(self.indexes[local_index as usize]),
            Operator::LocalSet { local_index } => Instruction::LocalSet(self.indexes[local_index as usize]),
            Operator::LocalTee { local_index } => Instruction::LocalTee(self.indexes[local_index as usize]),
            other => utils::instruction(self, other)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{FunctionSection, TypeSection};

    /// A module whose function copies its parameter to one local, and reads another.
    fn module(locals: [(u32, ValType); 2], narrow: u32, wide: u32) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([ValType::I32], [ValType::I64]);
        let mut signatures = FunctionSection::new();
        signatures.function(0);
        let mut function = Function::new(locals);
        function.instructions().local_get(0).local_tee(narrow).local_set(0).local_get(wide).end();
        let mut code = CodeSection::new();
        code.function(&function);
        let mut module = Module::new();
        module.section(&types).section(&signatures).section(&code);
        module.finish()
    }

    #[test]
    fn locals_move_to_the_first_index_of_their_type_and_parameters_stay() {
        let before = module([(2, ValType::I32), (1, ValType::I64)], 2, 3);
        let after = module([(63, ValType::I32), (1, ValType::I64)], 13, 64);
        assert_eq!(aligned(&before).unwrap(), after);
        wasmparser::validate(&after).unwrap();
    }
}

//! Writes the two parts of a module.
use super::whole::Whole;
use super::{FIRST, REST};
use anyhow::{Context, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use wasm_encoder::reencode::{self, Error, Reencode};
use wasm_encoder::{
    CodeSection, EntityType, ExportKind, ExportSection, FunctionSection, ImportSection, Module, TypeSection,
};
use wasmparser::{
    CodeSectionReader, ExportSectionReader, FunctionSectionReader, ImportSectionReader, Parser,
};

/// Which function goes where, by its index in the whole module.
pub(super) struct Division<'a> {
    pub(super) whole: &'a Whole<'a>,
    /// The definitions of the first part, and those of the rest.
    pub(super) kept: Vec<u32>,
    pub(super) moved: Vec<u32>,
    /// The functions of the rest that the first part calls.
    pub(super) entries: Vec<u32>,
    /// The functions and imports of the first part that the rest calls.
    pub(super) shared: BTreeSet<u32>,
}

impl Division<'_> {
    pub(super) fn first(&self, module: &[u8]) -> Result<Vec<u8>> {
        let order = (0..self.whole.imported).chain(self.entries.clone()).chain(self.kept.clone());
        let mut first = Module::new();
        self.writer(order).parse_core_module(&mut first, Parser::new(0), module)?;
        Ok(first.finish())
    }

    pub(super) fn rest(&self) -> Result<Vec<u8>> {
        let mut writer = self.writer(self.shared.iter().chain(&self.moved).copied());
        let mut types = TypeSection::new();
        writer.parse_type_section(
            &mut types,
            self.whole.signatures.clone().context("the module has no types")?,
        )?;
        let mut imports = ImportSection::new();
        for (kind, index, state) in self.whole.state() {
            imports.import(FIRST, &state_name(kind, index), writer.entity_type(state)?);
        }
        writer.import(&mut imports, FIRST, &self.shared);
        let mut functions = FunctionSection::new();
        writer.declare(&mut functions, &self.moved);
        let mut exports = ExportSection::new();
        writer.export(&mut exports, &self.entries);
        let mut code = CodeSection::new();
        writer.define(&mut code, &self.moved)?;
        let mut rest = Module::new();
        rest.section(&types).section(&imports).section(&functions).section(&exports).section(&code);
        Ok(rest.finish())
    }

    fn writer(&self, order: impl Iterator<Item = u32>) -> Writer<'_> {
        Writer { division: self, indices: order.zip(0..).collect() }
    }
}

fn state_name(kind: ExportKind, index: u32) -> String {
    format!("{kind:?}{index}")
}

/// Writes one part. The parts name a function by its position in the list of those that they share.
struct Writer<'a> {
    division: &'a Division<'a>,
    /// The index that each function has in this part.
    indices: BTreeMap<u32, u32>,
}

impl Writer<'_> {
    fn type_of(&self, function: u32) -> u32 {
        self.division.whole.types[function as usize]
    }

    fn import<'f>(&self, imports: &mut ImportSection, from: &str, list: impl IntoIterator<Item = &'f u32>) {
        for (position, function) in list.into_iter().enumerate() {
            imports.import(from, &position.to_string(), EntityType::Function(self.type_of(*function)));
        }
    }

    fn export<'f>(&self, exports: &mut ExportSection, list: impl IntoIterator<Item = &'f u32>) {
        for (position, function) in list.into_iter().enumerate() {
            exports.export(&position.to_string(), ExportKind::Func, self.indices[function]);
        }
    }

    fn declare(&self, functions: &mut FunctionSection, list: &[u32]) {
        for function in list {
            functions.function(self.type_of(*function));
        }
    }

    fn define(&mut self, code: &mut CodeSection, list: &[u32]) -> Result<(), Error> {
        let whole = self.division.whole;
        let mut positions = list.iter().filter_map(|function| whole.position(*function));
        positions.try_for_each(|position| self.parse_function_body(code, whole.bodies[position].clone()))
    }
}

/// The sections are those of the first part, which is a copy of the whole module in all else.
impl Reencode for Writer<'_> {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> Result<u32, Error> {
        Ok(self.indices[&old])
    }

    fn parse_import_section(
        &mut self,
        imports: &mut ImportSection,
        section: ImportSectionReader<'_>,
    ) -> Result<(), Error> {
        reencode::utils::parse_import_section(self, imports, section)?;
        self.import(imports, REST, &self.division.entries);
        Ok(())
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        _: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        self.declare(functions, &self.division.kept);
        Ok(())
    }

    fn parse_export_section(
        &mut self,
        exports: &mut ExportSection,
        section: ExportSectionReader<'_>,
    ) -> Result<(), Error> {
        reencode::utils::parse_export_section(self, exports, section)?;
        for (kind, index, _) in self.division.whole.state() {
            exports.export(&state_name(kind, index), kind, index);
        }
        self.export(exports, &self.division.shared);
        Ok(())
    }

    fn parse_code_section(&mut self, code: &mut CodeSection, _: CodeSectionReader<'_>) -> Result<(), Error> {
        self.define(code, &self.division.kept)
    }
}

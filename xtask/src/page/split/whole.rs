//! Reads a module's functions, and who calls whom.
use anyhow::{Context, Result, bail};
use std::collections::BTreeSet;
use wasm_encoder::ExportKind;
use wasmparser::{
    ElementItems, ExternalKind, FunctionBody, GlobalType, MemoryType, Operator, Parser, Payload, TableType,
    TypeRef, TypeSectionReader,
};

/// What the split needs to know about a module.
#[derive(Default)]
pub(super) struct Whole<'a> {
    pub(super) signatures: Option<TypeSectionReader<'a>>,
    /// The number of imported functions, which have the lowest indices.
    pub(super) imported: u32,
    /// The type of every function.
    pub(super) types: Vec<u32>,
    pub(super) bodies: Vec<FunctionBody<'a>>,
    /// The functions that each body refers to.
    pub(super) callees: Vec<Vec<u32>>,
    /// The functions that can be called from outside or through a table.
    roots: Vec<u32>,
    tables: Vec<TableType>,
    memories: Vec<MemoryType>,
    globals: Vec<GlobalType>,
}

impl<'a> Whole<'a> {
    pub(super) fn read(module: &'a [u8]) -> Result<Self> {
        let mut whole = Self::default();
        for payload in Parser::new(0).parse_all(module) {
            whole.add(payload?)?;
        }
        Ok(whole)
    }

    fn add(&mut self, payload: Payload<'a>) -> Result<()> {
        match payload {
            Payload::TypeSection(section) => self.signatures = Some(section),
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    let TypeRef::Func(kind) = import?.ty else {
                        bail!("the module imports something other than a function");
                    };
                    self.types.push(kind);
                    self.imported += 1;
                }
            }
            Payload::FunctionSection(section) => self.types.extend(all(section)?),
            Payload::TableSection(section) => self.tables.extend(all(section)?.iter().map(|it| it.ty)),
            Payload::MemorySection(section) => self.memories.extend(all(section)?),
            Payload::GlobalSection(section) => self.globals.extend(all(section)?.iter().map(|it| it.ty)),
            Payload::ExportSection(section) => {
                let functions = all(section)?.into_iter().filter(|it| it.kind == ExternalKind::Func);
                self.roots.extend(functions.map(|it| it.index));
            }
            Payload::StartSection { func, .. } => self.roots.push(func),
            Payload::ElementSection(section) => {
                for element in all(section)? {
                    let ElementItems::Functions(functions) = element.items else {
                        bail!("a table of the module is filled by expressions");
                    };
                    self.roots.extend(all(functions)?);
                }
            }
            Payload::CodeSectionEntry(body) => {
                let operators = all(body.get_operators_reader()?)?;
                self.callees.push(operators.iter().filter_map(callee).collect());
                self.bodies.push(body);
            }
            _ => {}
        }
        Ok(())
    }

    pub(super) fn defined(&self) -> impl Iterator<Item = u32> + use<> {
        self.imported..self.types.len() as u32
    }

    /// The position of a function among the definitions, unless it is imported.
    pub(super) fn position(&self, function: u32) -> Option<usize> {
        function.checked_sub(self.imported).map(|position| position as usize)
    }

    pub(super) fn callees_of(&self, function: u32) -> &[u32] {
        self.position(function).map_or(&[], |position| &self.callees[position])
    }

    /// The definitions that the roots lead to, without following the calls of a function for which `stops` holds.
    pub(super) fn reachable(&self, stops: impl Fn(u32) -> bool) -> BTreeSet<u32> {
        let mut reached = BTreeSet::new();
        let mut open = self.roots.clone();
        while let Some(function) = open.pop() {
            if function >= self.imported && reached.insert(function) && !stops(function) {
                open.extend(self.callees_of(function));
            }
        }
        reached
    }

    /// The kind, index and type of everything but the functions that the parts share.
    pub(super) fn state(&self) -> Vec<(ExportKind, u32, TypeRef)> {
        let tables = (0..).zip(&self.tables).map(|(at, it)| (ExportKind::Table, at, TypeRef::Table(*it)));
        let memories =
            (0..).zip(&self.memories).map(|(at, it)| (ExportKind::Memory, at, TypeRef::Memory(*it)));
        let globals = (0..).zip(&self.globals).map(|(at, it)| (ExportKind::Global, at, TypeRef::Global(*it)));
        tables.chain(memories).chain(globals).collect()
    }
}

pub(super) fn all<T>(items: impl IntoIterator<Item = wasmparser::Result<T>>) -> Result<Vec<T>> {
    items.into_iter().collect::<Result<_, _>>().context("the module is malformed")
}

pub(super) fn callee(operator: &Operator<'_>) -> Option<u32> {
    match *operator {
        Operator::Call { function_index }
        | Operator::ReturnCall { function_index }
        | Operator::RefFunc { function_index } => Some(function_index),
        _ => None,
    }
}

//! Splits the page's module into a first part, which is enough for the lessons and the sandbox, and the rest.
//!
//! The rest has the functions of the [`LATER`] modules, and all that only they call. The first part imports those that
//! it calls from `static/rest.js`, which loads the rest. The rest imports everything else from the first part, including
//! the memory and its data. No instruction changes, so the two behave like the whole module.
mod division;
mod whole;

use anyhow::{Result, ensure};
use division::Division;
use std::collections::BTreeSet;
use whole::Whole;

/// The code that the first screen, the course, a lesson and the sandbox do not need until the user opens something. A
/// browser case checks that they start without it.
pub(super) const LATER: [&str; 15] = [
    "kraftscope_messages::",
    "kraftscope_protocol::rule::",
    "kraftscope_web::activities::present::",
    "kraftscope_web::input::menu::",
    "kraftscope_web::screens::assign::",
    "kraftscope_web::screens::audience::",
    "kraftscope_web::screens::grading::",
    "kraftscope_web::screens::homework::",
    "kraftscope_web::screens::incident::",
    "kraftscope_web::screens::lab::",
    "kraftscope_web::screens::search::",
    "kraftscope_web::screens::setup::",
    "kraftscope_web::view::dock::",
    "kraftscope_web::view::inspector::",
    "kraftscope_web::view::journey::",
];
/// A smaller function of those modules stays with its callers. Many are getters and defaults, which every start runs.
const MIN_LATER_BYTES: usize = 256;
/// The names under which the parts import each other.
const FIRST: &str = "first";
const REST: &str = "rest";
/// The place in wasm-bindgen's script that lists the module's imports.
const IMPORTS: &str = "_bg.js\": import0,";

/// The two parts of a module, and the script that instantiates the first.
#[derive(Debug)]
pub(crate) struct Split {
    pub(crate) js: String,
    pub(crate) first: Vec<u8>,
    pub(crate) rest: Vec<u8>,
}

/// Splits a module. `names` has the name of each function that it defines.
pub(super) fn split(module: &[u8], names: &[String], script: &str) -> Result<Split> {
    ensure!(script.contains(IMPORTS), "the script of wasm-bindgen no longer has `{IMPORTS}`");
    let js = script.replacen(IMPORTS, &format!("{IMPORTS} {REST}: kraftscopeRest(() => wasm),"), 1);
    let whole = Whole::read(module)?;
    let is_later = |function: u32| {
        whole.position(function).is_some_and(|position| {
            let name = names[position].trim_start_matches('<');
            whole.bodies[position].range().len() >= MIN_LATER_BYTES
                && LATER.iter().any(|later| name.starts_with(later))
        })
    };
    let reached = whole.reachable(is_later);
    let (entries, kept): (Vec<u32>, Vec<u32>) = reached.into_iter().partition(|it| is_later(*it));
    let moved: Vec<u32> = whole.defined().filter(|it| kept.binary_search(it).is_err()).collect();
    let callees = moved.iter().flat_map(|it| whole.callees_of(*it)).copied();
    let shared: BTreeSet<u32> = callees.filter(|it| moved.binary_search(it).is_err()).collect();
    let division = Division { whole: &whole, kept, moved, entries, shared };
    Ok(Split { js, first: division.first(module)?, rest: division.rest()? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{
        CodeSection, EntityType, ExportKind, ExportSection, Function, FunctionSection, ImportSection,
        MemorySection, Module, TypeSection,
    };
    use wasmparser::{Parser, Payload};
    use whole::{all, callee};

    /// A module with one import and these bodies, each a length and the functions that it calls. It exports the first.
    fn module(bodies: &[(usize, &[u32])]) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], []);
        let mut imports = ImportSection::new();
        imports.import("page", "log", EntityType::Function(0));
        let mut memories = MemorySection::new();
        let (minimum, maximum, page_size_log2) = (1, None, None);
        memories.memory(wasm_encoder::MemoryType {
            minimum,
            maximum,
            memory64: false,
            shared: false,
            page_size_log2,
        });
        let mut exports = ExportSection::new();
        exports.export("start", ExportKind::Func, 1);
        let (mut functions, mut code) = (FunctionSection::new(), CodeSection::new());
        for (length, callees) in bodies {
            let mut body = Function::new([]);
            for _ in 0..*length {
                body.instructions().nop();
            }
            for callee in *callees {
                body.instructions().call(*callee);
            }
            body.instructions().end();
            functions.function(0);
            code.function(&body);
        }
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&functions).section(&memories);
        module.section(&exports).section(&code);
        module.finish()
    }

    #[test]
    fn the_rest_has_the_large_later_functions_and_what_only_they_call() {
        let later = format!("{}view", LATER[0]);
        let names = ["main", &later, "private", "common", &later].map(str::to_owned);
        let whole = module(&[(0, &[2, 4, 5]), (MIN_LATER_BYTES, &[0, 3, 4]), (0, &[]), (0, &[]), (0, &[])]);
        let Split { js, first, rest } = split(&whole, &names, IMPORTS).unwrap();
        assert!(js.ends_with("import0, rest: kraftscopeRest(() => wasm),"), "{js}");
        for part in [&first, &rest] {
            wasmparser::validate(part).unwrap();
        }
        // It imports `log` and the large function, and defines `main`, `common` and the small one.
        assert_eq!(Whole::read(&first).unwrap().callees, [vec![1, 3, 4], vec![], vec![]]);
        // It imports `log` and `common`, and defines the large function and `private`.
        let bodies = Parser::new(0).parse_all(&rest).filter_map(|payload| match payload.unwrap() {
            Payload::CodeSectionEntry(body) => Some(all(body.get_operators_reader().unwrap()).unwrap()),
            _ => None,
        });
        let callees: Vec<Vec<u32>> = bodies.map(|body| body.iter().filter_map(callee).collect()).collect();
        assert_eq!(callees, [vec![0, 3, 1], vec![]]);
    }

    #[test]
    fn a_script_without_the_list_of_imports_is_an_error() {
        assert!(split(&module(&[(0, &[])]), &["main".to_owned()], "").is_err());
    }
}

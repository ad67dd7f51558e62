//! Advice on long files and functions. It fails no check, because a hard limit invites packing statements together.
//! Tests are exempt, because they are just lists of cases.
use super::Findings;
use super::outline::Function;
use super::source::{Source, line_of};

const LONG_FILE_LINES: usize = 500;
const LONG_FUNCTION_LINES: usize = 70;

pub(super) fn check(source: &Source, findings: &mut Findings) {
    let length = source.product_length();
    if length > LONG_FILE_LINES {
        let what = format!("{length} lines without tests: split the file if it has two jobs");
        findings.add(&source.path, LONG_FILE_LINES + 1, what);
    }
    let code = source.product();
    for Function { name, start, body, .. } in &source.outline.functions {
        let length = code[*start..body.end].matches('\n').count() + 1;
        if length > LONG_FUNCTION_LINES {
            let what = format!("`{name}` has {length} lines: split it if it has two levels of detail");
            findings.add(&source.path, line_of(code, *start), what);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::found;
    use super::*;

    #[test]
    fn a_function_of_71_lines_is_long_and_one_of_70_is_not() {
        let function = |lines: usize| format!("fn f(a: [u8; 3]) {{\n{}}}\n", "    x;\n".repeat(lines - 2));
        assert!(found(check, "core/src/a.rs", &function(70)).is_empty());
        assert_eq!(
            found(check, "core/src/a.rs", &function(71)),
            ["1: `f` has 71 lines: split it if it has two levels of detail"]
        );
    }

    #[test]
    fn a_file_of_501_lines_is_long_unless_they_are_tests() {
        let lines = "x!();\n".repeat(501);
        assert_eq!(found(check, "core/src/a.rs", &lines).len(), 1);
        assert!(found(check, "core/tests/a.rs", &lines).is_empty());
        assert!(
            found(check, "core/src/a.rs", &format!("#[cfg(test)]\nmod tests {{\n{lines}}}\n")).is_empty()
        );
    }
}

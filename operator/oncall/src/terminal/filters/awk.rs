//! The part of `awk` that one-liners use: patterns, `print`, arithmetic, comparisons, and counters for an `END` block.
//!
//! Left out: `BEGIN`, functions, arrays, loops, `printf`, and variables that hold text.

use super::grep::regex;
use super::{Flags, leading_number};
use crate::terminal::Printed;
use regex_lite::Regex;
use std::collections::BTreeMap;

/// The maximum length of a program, which also bounds its nesting.
const MAX_PROGRAM_BYTES: usize = 300;
const MAX_OUTPUT_BYTES: usize = 2_000_000;
/// The binary operators by rising precedence. The empty one is concatenation.
const OPERATORS: [&[&str]; 6] =
    [&["||"], &["&&"], &["==", "!=", "<=", ">=", "<", ">", "!~", "~"], &[""], &["+", "-"], &["*", "/"]];

enum Expression<'a> {
    Text(&'a str),
    Variable(&'a str),
    Field(Box<Expression<'a>>),
    Regex(Regex),
    Not(Box<Expression<'a>>),
    Binary(&'static str, Box<[Expression<'a>; 2]>),
}

enum Statement<'a> {
    /// Prints the whole line if there are no expressions.
    Print(Vec<Expression<'a>>),
    Add(&'a str, Expression<'a>),
}

struct Rule<'a> {
    is_end: bool,
    pattern: Option<Expression<'a>>,
    statements: Vec<Statement<'a>>,
}

/// The rest of the program.
struct Parser<'a>(&'a str);

impl<'a> Parser<'a> {
    fn eat(&mut self, token: &str) -> bool {
        self.0.trim_start().strip_prefix(token).map(|rest| self.0 = rest.trim_start()).is_some()
    }

    fn word(&mut self) -> &'a str {
        let length = self.0.find(|sign: char| !is_word(sign)).unwrap_or(self.0.len());
        let word = &self.0[..length];
        self.0 = self.0[length..].trim_start();
        word
    }

    /// The text up to the closing delimiter.
    fn quoted(&mut self, delimiter: char) -> Option<&'a str> {
        let body = &self.0[1..];
        let (end, _) = body.match_indices(delimiter).find(|(at, _)| !body[..*at].ends_with('\\'))?;
        self.0 = body[end + 1..].trim_start();
        Some(&body[..end])
    }

    fn rule(&mut self) -> Option<Rule<'a>> {
        let is_end = self.eat("END");
        let pattern = if is_end || self.0.starts_with('{') { None } else { Some(self.expression(0)?) };
        let mut statements = Vec::new();
        if !self.eat("{") {
            statements.push(Statement::Print(Vec::new()));
        } else {
            while !self.eat("}") {
                statements.push(self.statement()?);
                (self.eat(";") || self.0.starts_with('}')).then_some(())?;
            }
        }
        self.eat(";");
        Some(Rule { is_end, pattern, statements })
    }

    fn statement(&mut self) -> Option<Statement<'a>> {
        match self.word() {
            "print" => {
                let mut items = Vec::new();
                while !self.0.starts_with([';', '}']) && (items.is_empty() || self.eat(",")) {
                    items.push(self.expression(0)?);
                }
                Some(Statement::Print(items))
            }
            name if self.eat("++") => Some(Statement::Add(name, Expression::Text("1"))),
            name if self.eat("+=") => Some(Statement::Add(name, self.expression(0)?)),
            _ => None,
        }
    }

    fn expression(&mut self, level: usize) -> Option<Expression<'a>> {
        let Some(operators) = OPERATORS.get(level) else { return self.operand() };
        let mut left = self.expression(level + 1)?;
        while let Some(operator) = operators.iter().find(|operator| match **operator {
            "" => self.0.starts_with(|sign| is_word(sign) || "$\"(".contains(sign)),
            operator => self.eat(operator),
        }) {
            left = Expression::Binary(operator, Box::new([left, self.expression(level + 1)?]));
        }
        Some(left)
    }

    fn operand(&mut self) -> Option<Expression<'a>> {
        Some(match self.0.chars().next()? {
            '"' => Expression::Text(self.quoted('"')?),
            '/' => Expression::Regex(regex(self.quoted('/')?, false).ok()?),
            _ if self.eat("$") => Expression::Field(Box::new(self.operand()?)),
            _ if self.eat("!") => Expression::Not(Box::new(self.operand()?)),
            _ if self.eat("(") => {
                let inner = self.expression(0)?;
                if !self.eat(")") {
                    return None;
                }
                inner
            }
            '0'..='9' => Expression::Text(self.word()),
            _ => {
                let name = self.word();
                let is_variable = !["", "BEGIN", "length"].contains(&name) && !self.0.starts_with('(');
                is_variable.then_some(Expression::Variable(name))?
            }
        })
    }
}

fn is_word(sign: char) -> bool {
    sign.is_ascii_alphanumeric() || sign == '_' || sign == '.'
}

/// The current line and the variables. Every value is text, as in awk.
#[derive(Default)]
struct Machine<'a> {
    /// The whole line, then its fields.
    fields: Vec<&'a str>,
    variables: BTreeMap<&'a str, f64>,
}

fn show(number: f64) -> String {
    ((number * 1e4).round() / 1e4).to_string()
}

impl Machine<'_> {
    fn holds(&self, expression: &Expression) -> bool {
        let value = self.value(expression);
        value.parse::<f64>().map_or(!value.is_empty(), |number| number != 0.0)
    }

    fn value(&self, expression: &Expression) -> String {
        let truth = |holds: bool| u8::from(holds).to_string();
        let field = |index: usize| self.fields.get(index).copied().unwrap_or_default();
        let (operator, [left, right]) = match expression {
            Expression::Text(text) => {
                return text.replace("\\t", "\t").replace("\\n", "\n").replace("\\\"", "\"");
            }
            Expression::Variable(name) => {
                return self.variables.get(name).map(|&variable| show(variable)).unwrap_or_default();
            }
            Expression::Field(index) => return field(leading_number(&self.value(index)) as usize).to_owned(),
            Expression::Regex(regex) => return truth(regex.is_match(field(0))),
            Expression::Not(operand) => return truth(!self.holds(operand)),
            Expression::Binary("&&", both) => {
                return truth(both.iter().all(|condition| self.holds(condition)));
            }
            Expression::Binary("||", both) => {
                return truth(both.iter().any(|condition| self.holds(condition)));
            }
            Expression::Binary(operator, both) => (*operator, &**both),
        };
        let one = self.value(left);
        let other = self.value(right);
        let a = leading_number(&one);
        let b = leading_number(&other);
        let is_numeric = one.parse::<f64>().is_ok() && other.parse::<f64>().is_ok();
        let order = if is_numeric { a.total_cmp(&b) } else { one.cmp(&other) };
        match (operator, right) {
            ("", _) => one + &other,
            ("+", _) => show(a + b),
            ("-", _) => show(a - b),
            ("*", _) => show(a * b),
            ("/", _) => show(a / b),
            ("~" | "!~", Expression::Regex(regex)) => truth(regex.is_match(&one) == (operator == "~")),
            ("~" | "!~", _) => {
                truth(regex(&other, false).is_ok_and(|regex| regex.is_match(&one)) == (operator == "~"))
            }
            ("!=", _) => truth(order.is_ne()),
            _ => truth(operator.contains(['<', '=', '>'][(order as i8 + 1) as usize])),
        }
    }
}

impl<'a> Machine<'a> {
    fn run(&mut self, rule: &Rule<'a>, text: &mut String) -> Result<(), String> {
        if rule.pattern.as_ref().is_some_and(|pattern| !self.holds(pattern)) {
            return Ok(());
        }
        for statement in &rule.statements {
            match statement {
                Statement::Print(items) if items.is_empty() => {
                    text.extend([self.fields.first().unwrap_or(&""), "\n"])
                }
                Statement::Print(items) => {
                    *text +=
                        &(items.iter().map(|item| self.value(item)).collect::<Vec<_>>().join(" ") + "\n");
                }
                Statement::Add(name, amount) => {
                    let amount = leading_number(&self.value(amount));
                    *self.variables.entry(name).or_default() += amount;
                }
            }
            if text.len() > MAX_OUTPUT_BYTES {
                return Err(format!("awk printed more than {MAX_OUTPUT_BYTES} bytes. Select fewer lines."));
            }
        }
        Ok(())
    }
}

pub(super) fn awk(words: &[&str], lines: &[&str]) -> Printed {
    let flags = Flags::parse("awk", words, "", "F")?;
    let program = match flags.operands[..] {
        [program] if program.len() <= MAX_PROGRAM_BYTES => program,
        _ => return Err(format!("awk needs one quoted program of at most {MAX_PROGRAM_BYTES} bytes.")),
    };
    let mut parser = Parser(program.trim());
    let mut rules = Vec::new();
    while !parser.0.is_empty() {
        rules.push(parser.rule().ok_or_else(|| {
            format!(
                "awk: unsupported syntax at character {}. Patterns, print, += and END work, as in: \
                 awk '$6 > 0 {{n += $6; print $3}} END {{print n}}'",
                program.trim().chars().count() - parser.0.chars().count() + 1
            )
        })?);
    }
    let separator = flags.values('F').last().filter(|&text| text != " ");
    let separator =
        separator.map(|text| if text.len() == 1 { regex_lite::escape(text) } else { text.to_owned() });
    let separator = separator.map(|pattern| regex(&pattern, false)).transpose()?;
    let mut machine = Machine::default();
    let mut text = String::new();
    for (&line, number) in lines.iter().zip(1_u32..) {
        machine.fields = vec![line];
        match &separator {
            Some(separator) => machine.fields.extend(separator.split(line)),
            None => machine.fields.extend(line.split_whitespace()),
        }
        machine.variables.extend([("NR", f64::from(number)), ("NF", (machine.fields.len() - 1) as f64)]);
        rules.iter().filter(|rule| !rule.is_end).try_for_each(|rule| machine.run(rule, &mut text))?;
    }
    rules.iter().filter(|rule| rule.is_end).try_for_each(|rule| machine.run(rule, &mut text))?;
    Ok(text)
}

//! Parses a rule and checks its types in one pass. Names are resolved to positions, so evaluation looks nothing up.

use super::error::{ErrorKind, RuleError};
use super::lexer;
use super::members::{FUNCTIONS, Function, Method};
use super::point::{BOOLEAN, NULL, NUMBER, Point, Scalar, Type};
use super::value::Value;
use crate::normalise::{fold, typed_offset};
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

/// The maximum length of a rule in characters.
pub(crate) const MAX_CHARS: usize = 500;
/// The maximum nesting of brackets, functions and prefix operators.
pub(crate) const MAX_DEPTH: u32 = 24;

/// A rule's expression, parsed and type-checked.
#[derive(Clone, Debug)]
pub struct Program {
    point: Point,
    source: String,
    pub(super) root: Expression,
}

#[derive(Clone, Debug)]
pub(super) struct Expression {
    pub(super) operation: Operation,
    pub(super) operands: Vec<Expression>,
    pub(super) of: Type,
    pub(super) span: Range<usize>,
}

#[derive(Clone, Debug)]
pub(super) enum Operation {
    Constant(Value),
    /// An input or a parameter, by its position in the scope.
    Variable(usize),
    /// A list literal. Operands that are lists were spread.
    List,
    /// A body with this many parameters.
    Lambda(usize),
    Not,
    Negate,
    Choose,
    Binary(Operator),
    Function(Function),
    /// A member of the first operand, and whether `?.` precedes it.
    Method(Method, bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Default,
    Or,
    And,
    Equal,
    Unequal,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
}

/// An operator and its precedence.
fn operator(token: &str) -> Option<(Operator, u8)> {
    Some(match token {
        "??" => (Operator::Default, 1),
        "||" => (Operator::Or, 1),
        "&&" => (Operator::And, 2),
        "==" | "===" => (Operator::Equal, 3),
        "!=" | "!==" => (Operator::Unequal, 3),
        "<" => (Operator::Less, 4),
        "<=" => (Operator::AtMost, 4),
        ">" => (Operator::Greater, 4),
        ">=" => (Operator::AtLeast, 4),
        "+" => (Operator::Add, 5),
        "-" => (Operator::Subtract, 5),
        "*" => (Operator::Multiply, 6),
        "/" => (Operator::Divide, 6),
        "%" => (Operator::Remainder, 6),
        _ => return None,
    })
}

pub(super) type Parsed<T = Expression> = Result<T, RuleError>;

impl Program {
    /// Parses an expression over the inputs of `point`. Full-width characters are read as ASCII, and the positions of
    /// errors refer to `source` as typed.
    ///
    /// # Errors
    /// The first syntax or type error.
    pub fn parse(point: Point, source: &str) -> Result<Program, RuleError> {
        let mut root = Program::parse_folded(point, &fold(source)).map_err(|error| {
            let span = typed_span(source, &error.span);
            RuleError { choices: error.choices, ..RuleError::new(error.kind, source, span) }
        })?;
        if !source.is_ascii() {
            root.locate_in(source);
        }
        Ok(Program { point, source: source.into(), root })
    }

    fn parse_folded(point: Point, source: &str) -> Parsed {
        if let Some((excess, _)) = source.char_indices().nth(MAX_CHARS) {
            return Err(RuleError::new(ErrorKind::TooLong, source, excess..source.len()));
        }
        let tokens = lexer::tokens(source)?;
        let mut parser = Parser { source, tokens, at: 0, depth: 0, scope: point.inputs().to_vec() };
        let root = parser.expression()?;
        if parser.at < parser.tokens.len() {
            return Err(parser.error(ErrorKind::Leftover, &parser.span()));
        }
        if root.of != point.answer() {
            let kind =
                if point.answer() == NUMBER { ErrorKind::NeedsOffset } else { ErrorKind::NeedsBoolean };
            return Err(parser.error(kind, &root.span));
        }
        Ok(root)
    }

    /// The decision that the rule takes.
    pub const fn point(&self) -> Point {
        self.point
    }

    /// The text.
    pub fn source(&self) -> &str {
        &self.source
    }
}

impl Expression {
    /// Converts all positions from the folded text to the text as typed.
    fn locate_in(&mut self, source: &str) {
        self.span = typed_span(source, &self.span);
        for operand in &mut self.operands {
            operand.locate_in(source);
        }
    }
}

fn typed_span(source: &str, folded: &Range<usize>) -> Range<usize> {
    typed_offset(source, folded.start)..typed_offset(source, folded.end)
}

pub(super) struct Parser<'a> {
    source: &'a str,
    tokens: Vec<Range<usize>>,
    pub(super) at: usize,
    depth: u32,
    /// The inputs, then the parameters of the enclosing functions.
    pub(super) scope: Vec<(&'a str, Type)>,
}

impl<'a> Parser<'a> {
    /// The position of the next token, or the end of the text.
    pub(super) fn span(&self) -> Range<usize> {
        self.tokens.get(self.at).cloned().unwrap_or(self.source.len()..self.source.len())
    }

    pub(super) fn peek(&self) -> &'a str {
        &self.source[self.span()]
    }

    /// The position of the token after the first argument of the current call, which is `,` or `)`, or else the end.
    pub(super) fn end_of_argument(&self) -> usize {
        let mut depth = 0;
        let ends = |at: &usize| {
            match &self.source[self.tokens[*at].clone()] {
                "," | ")" if depth == 0 => return true,
                "(" | "[" => depth += 1,
                ")" | "]" => depth -= 1,
                _ => {}
            }
            false
        };
        (self.at..self.tokens.len()).find(ends).unwrap_or(self.tokens.len())
    }

    pub(super) fn eat(&mut self, token: &str) -> bool {
        let found = self.peek() == token;
        self.at += usize::from(found);
        found
    }

    pub(super) fn expect(&mut self, token: &str) -> Parsed<()> {
        if self.eat(token) {
            Ok(())
        } else {
            Err(self.error(ErrorKind::Missing, &self.span()).offering(&[token]))
        }
    }

    pub(super) fn error(&self, kind: ErrorKind, span: &Range<usize>) -> RuleError {
        RuleError::new(kind, self.source, span.clone())
    }

    /// An expression that reaches from `start` to the last token read.
    pub(super) fn node(
        &self,
        start: usize,
        operation: Operation,
        operands: Vec<Expression>,
        of: Type,
    ) -> Expression {
        Expression { operation, operands, of, span: start..self.tokens[self.at - 1].end }
    }

    /// The type of an expression that must not be a list.
    pub(super) fn single(&self, expression: &Expression) -> Parsed<Scalar> {
        match expression.of {
            Type::One(scalar) => Ok(scalar),
            Type::List(_) => Err(self.error(ErrorKind::ListAsValue, &expression.span)),
        }
    }

    pub(super) fn numeric(&self, expression: &Expression) -> Parsed<()> {
        if self.single(expression)? == Scalar::Number {
            return Ok(());
        }
        Err(self.error(ErrorKind::NotNumber, &expression.span))
    }

    /// The common type of `left` and `right`. `start` is where the expression that combines them begins.
    pub(super) fn join(&self, start: usize, left: Type, right: &Expression) -> Parsed<Type> {
        left.join(right.of).ok_or_else(|| self.error(ErrorKind::Mismatch, &(start..right.span.end)))
    }

    fn nested(&mut self, parse: fn(&mut Self) -> Parsed) -> Parsed {
        if self.depth > MAX_DEPTH {
            return Err(self.error(ErrorKind::TooDeep, &self.span()));
        }
        self.depth += 1;
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    pub(super) fn expression(&mut self) -> Parsed {
        self.nested(Self::conditional)
    }

    fn conditional(&mut self) -> Parsed {
        let condition = self.binary(1)?;
        if !self.eat("?") {
            return Ok(condition);
        }
        self.single(&condition)?;
        let yes = self.expression()?;
        self.expect(":")?;
        let no = self.expression()?;
        let of = self.join(yes.span.start, yes.of, &no)?;
        Ok(self.node(condition.span.start, Operation::Choose, vec![condition, yes, no], of))
    }

    fn binary(&mut self, lowest: u8) -> Parsed {
        let mut left = self.unary()?;
        while let Some((operator, precedence)) = operator(self.peek()).filter(|found| found.1 >= lowest) {
            self.at += 1;
            let right = self.binary(precedence + 1)?;
            let start = left.span.start;
            let both = [left.of, right.of];
            if operator != Operator::Default {
                self.single(&left).and(self.single(&right))?;
            }
            let of = match operator {
                Operator::And | Operator::Or if both.contains(&BOOLEAN) => BOOLEAN,
                Operator::And if matches!(left.of, Type::One(Scalar::Object(_))) => right.of,
                Operator::And | Operator::Or | Operator::Default => self.join(start, left.of, &right)?,
                Operator::Equal | Operator::Unequal => self.join(start, left.of, &right).map(|_| BOOLEAN)?,
                _ => {
                    self.numeric(&left).and(self.numeric(&right))?;
                    if precedence == 4 { BOOLEAN } else { NUMBER }
                }
            };
            left = self.node(start, Operation::Binary(operator), vec![left, right], of);
        }
        Ok(left)
    }

    fn unary(&mut self) -> Parsed {
        let start = self.span().start;
        let is_not = self.peek() == "!";
        if !self.eat("!") && !self.eat("-") {
            let primary = self.primary()?;
            return self.members(primary);
        }
        let operand = self.nested(Self::unary)?;
        if is_not {
            self.single(&operand)?;
            return Ok(self.node(start, Operation::Not, vec![operand], BOOLEAN));
        }
        self.numeric(&operand)?;
        Ok(self.node(start, Operation::Negate, vec![operand], NUMBER))
    }

    fn primary(&mut self) -> Parsed {
        let token = self.peek();
        let span = self.span();
        if token.is_empty() {
            return Err(self.error(ErrorKind::Unfinished, &span));
        }
        self.at += 1;
        if let Some(position) = self.scope.iter().rposition(|(name, _)| *name == token) {
            return Ok(self.node(
                span.start,
                Operation::Variable(position),
                Vec::new(),
                self.scope[position].1,
            ));
        }
        let (value, of) = match token {
            "(" => {
                let inner = self.expression()?;
                self.expect(")")?;
                return Ok(self.node(span.start, inner.operation, inner.operands, inner.of));
            }
            "[" => return self.list(span.start),
            "true" | "false" => (Value::Boolean(token == "true"), BOOLEAN),
            "null" | "undefined" => (Value::Null, NULL),
            "Infinity" => (Value::Number(f64::INFINITY), NUMBER),
            "Math" => {
                self.expect(".")?;
                return self.function(span.start, &[]);
            }
            _ if lexer::is_name(token) => {
                self.at -= 1;
                let mut names: Vec<&str> = self.scope.iter().map(|(name, _)| *name).collect();
                names.extend(["true", "false", "null"]);
                return self.function(span.start, &names);
            }
            _ => {
                let number = lexer::number(token).ok_or_else(|| self.error(ErrorKind::Unexpected, &span))?;
                (Value::Number(number), NUMBER)
            }
        };
        Ok(self.node(span.start, Operation::Constant(value), Vec::new(), of))
    }

    fn list(&mut self, start: usize) -> Parsed {
        let mut items = Vec::new();
        let mut of = NULL;
        while !self.eat("]") {
            let is_spread = self.eat("...");
            let item = self.expression()?;
            let scalar = match item.of {
                Type::List(scalar) if is_spread => scalar,
                _ if is_spread => return Err(self.error(ErrorKind::NotList, &item.span)),
                _ => self.single(&item)?,
            };
            of = of
                .join(Type::One(scalar))
                .ok_or_else(|| self.error(ErrorKind::Mismatch, &(start..item.span.end)))?;
            items.push(item);
            if !self.eat(",") {
                self.expect("]")?;
                break;
            }
        }
        let (Type::One(scalar) | Type::List(scalar)) = of;
        Ok(self.node(start, Operation::List, items, Type::List(scalar)))
    }

    /// Parses a call such as `min(a, b)`. `others` are the other names that would be valid here.
    fn function(&mut self, start: usize, others: &[&str]) -> Parsed {
        let name = self.peek();
        let span = self.span();
        let Some(&(_, function)) = FUNCTIONS.iter().find(|(known, _)| *known == name) else {
            let error = self.error(ErrorKind::UnknownName, &span);
            return Err(error.offering(others).offering(&FUNCTIONS.map(|(name, _)| name)));
        };
        self.at += 1;
        if self.eat(".") {
            let error = self.error(ErrorKind::Spelling, &(span.start..self.span().end));
            return Err(error.offering(&[&[name, "(...list)"].concat()]));
        }
        self.expect("(")?;
        let mut arguments = Vec::new();
        while arguments.is_empty() || self.eat(",") {
            self.eat("...");
            let argument = self.expression()?;
            match argument.of {
                Type::List(Scalar::Number | Scalar::Null) if function.takes_many() => {}
                Type::List(_) if function.takes_many() => {
                    return Err(self.error(ErrorKind::NotNumbers, &argument.span));
                }
                _ => self.numeric(&argument)?,
            }
            arguments.push(argument);
        }
        if arguments.len() > 1 && !function.takes_many() {
            return Err(self.error(ErrorKind::Arguments, &span));
        }
        self.expect(")")?;
        Ok(self.node(start, Operation::Function(function), arguments, NUMBER))
    }
}

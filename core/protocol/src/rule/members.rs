//! The built-in functions, and the parsing of fields and list methods.

use super::error::ErrorKind;
use super::lexer;
use super::parser::{Expression, Operation, Parsed, Parser};
use super::point::{BOOLEAN, NULL, NUMBER, Scalar, Type};
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Function {
    Min,
    Max,
    Sum,
    Abs,
    Floor,
    Ceil,
    Round,
}

pub(super) const FUNCTIONS: [(&str, Function); 7] = [
    ("min", Function::Min),
    ("max", Function::Max),
    ("sum", Function::Sum),
    ("abs", Function::Abs),
    ("floor", Function::Floor),
    ("ceil", Function::Ceil),
    ("round", Function::Round),
];

impl Function {
    /// Whether it takes any number of numbers and lists of numbers.
    pub(super) const fn takes_many(self) -> bool {
        matches!(self, Function::Min | Function::Max | Function::Sum)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Method {
    /// An object's field, by position.
    Field(usize),
    /// `list[i]`
    Index,
    Length,
    Map,
    Filter,
    Find,
    FindLast,
    FindIndex,
    Any,
    Every,
    Includes,
    IndexOf,
    At,
    Slice,
    Concat,
    Sort,
    Reverse,
    Reduce,
}

const METHODS: [(&str, Method); 18] = [
    ("length", Method::Length),
    ("map", Method::Map),
    ("filter", Method::Filter),
    ("some", Method::Any),
    ("every", Method::Every),
    ("find", Method::Find),
    ("findLast", Method::FindLast),
    ("findIndex", Method::FindIndex),
    ("includes", Method::Includes),
    ("indexOf", Method::IndexOf),
    ("at", Method::At),
    ("slice", Method::Slice),
    ("concat", Method::Concat),
    ("sort", Method::Sort),
    ("toSorted", Method::Sort),
    ("reverse", Method::Reverse),
    ("toReversed", Method::Reverse),
    ("reduce", Method::Reduce),
];

impl Parser<'_> {
    /// Parses the fields, indexes and method calls that follow `target`.
    pub(super) fn members(&mut self, mut target: Expression) -> Parsed {
        // As in JavaScript, `?.` also skips the rest of the chain.
        let mut is_optional = false;
        loop {
            is_optional |= self.peek() == "?.";
            let has_dot = self.eat(".") || self.eat("?.");
            let start = target.span.start;
            let of = target.of;
            let (method, mut operands, result) = if self.eat("[") {
                let Type::List(item) = of else { return Err(self.error(ErrorKind::NotList, &target.span)) };
                let index = self.number_argument()?;
                self.expect("]")?;
                (Method::Index, vec![index], Type::One(item))
            } else if has_dot {
                self.member(of)?
            } else {
                return Ok(target);
            };
            operands.insert(0, target);
            target = self.node(start, Operation::Method(method, is_optional), operands, result);
        }
    }

    /// Parses the name after a dot, and its arguments.
    fn member(&mut self, of: Type) -> Parsed<(Method, Vec<Expression>, Type)> {
        let name = self.peek();
        let span = self.span();
        if name.is_empty() {
            return Err(self.error(ErrorKind::Unfinished, &span));
        }
        self.at += 1;
        let (Type::One(scalar) | Type::List(scalar)) = of;
        let fields = if let Scalar::Object(fields) = scalar { fields } else { &[] };
        let field = fields.iter().position(|(field, _)| *field == name);
        let unknown = self.error(ErrorKind::UnknownMember, &span);
        match (of, field, METHODS.iter().find(|(known, _)| *known == name)) {
            (Type::One(_), Some(field), _) => Ok((Method::Field(field), Vec::new(), fields[field].1)),
            (Type::One(_), ..) if fields.is_empty() => Err(self.error(ErrorKind::NoMembers, &span)),
            (Type::One(_), ..) => {
                Err(unknown.offering(&fields.iter().map(|field| field.0).collect::<Vec<_>>()))
            }
            (_, Some(_), _) => Err(self.error(ErrorKind::FieldOfList, &span)),
            (_, _, None) => Err(unknown.offering(&METHODS.map(|(name, _)| name))),
            (_, _, Some((_, Method::Length))) => Ok((Method::Length, Vec::new(), NUMBER)),
            (_, _, Some(&(_, method))) => {
                self.expect("(")?;
                let (arguments, result) = self.arguments(method, scalar, &span)?;
                if self.peek() == "," {
                    return Err(self.error(ErrorKind::Arguments, &span));
                }
                self.expect(")")?;
                Ok((method, arguments, result))
            }
        }
    }

    /// Parses the arguments of a method of a list of `item`. Returns them and the type of the result.
    fn arguments(
        &mut self,
        method: Method,
        item: Scalar,
        name: &Range<usize>,
    ) -> Parsed<(Vec<Expression>, Type)> {
        let one = Type::One(item);
        let list = Type::List(item);
        let mut arguments = Vec::new();
        let result = match method {
            Method::Reverse => list,
            Method::Sort if item == Scalar::Number && self.peek() == ")" => list,
            Method::Sort => {
                let function = self.lambda([one, one])?;
                self.numeric(&function.operands[0])?;
                arguments.push(function);
                list
            }
            Method::Reduce => return self.reduce(one),
            Method::Slice if self.peek() == ")" => list,
            Method::At | Method::Slice => {
                arguments.push(self.number_argument()?);
                if method == Method::Slice && self.eat(",") {
                    arguments.push(self.number_argument()?);
                }
                if method == Method::At { one } else { list }
            }
            Method::Includes | Method::IndexOf | Method::Concat => {
                let argument = self.expression()?;
                let takes_list = method == Method::Concat && matches!(argument.of, Type::List(_));
                let joined = self.join(name.start, if takes_list { list } else { one }, &argument)?;
                if !takes_list {
                    self.single(&argument)?;
                }
                arguments.push(argument);
                let (Type::One(scalar) | Type::List(scalar)) = joined;
                match method {
                    Method::Includes => BOOLEAN,
                    Method::IndexOf => NUMBER,
                    _ => Type::List(scalar),
                }
            }
            _ => {
                let function = self.lambda([one, NUMBER])?;
                let body = self.single(&function.operands[0])?;
                arguments.push(function);
                match method {
                    Method::Map => Type::List(body),
                    Method::Filter => list,
                    Method::Find | Method::FindLast => one,
                    Method::FindIndex => NUMBER,
                    _ => BOOLEAN,
                }
            }
        };
        Ok((arguments, result))
    }

    /// Parses the arguments of `reduce`. The initial value is read first, because it gives the accumulator's type.
    fn reduce(&mut self, item: Type) -> Parsed<(Vec<Expression>, Type)> {
        let start = self.at;
        self.at = self.end_of_argument();
        let initial = if self.eat(",") { Some(self.expression()?) } else { None };
        let total = match &initial {
            Some(initial) if initial.of != NULL => Type::One(self.single(initial)?),
            _ => item,
        };
        let end = core::mem::replace(&mut self.at, start);
        let function = self.lambda([total, item])?;
        self.single(&function.operands[0])?;
        let result = self.join(function.span.start, total, &function)?;
        if initial.is_some() {
            self.expect(",")?;
            self.at = end;
        }
        Ok(([function].into_iter().chain(initial).collect(), result))
    }

    fn number_argument(&mut self) -> Parsed {
        let argument = self.expression()?;
        self.numeric(&argument).map(|()| argument)
    }

    /// Parses `x => body` or `(x, y) => body`.
    fn lambda(&mut self, types: [Type; 2]) -> Parsed {
        let first = self.span();
        let outer = self.scope.len();
        let has_brackets = self.eat("(");
        for of in types {
            if !lexer::is_name(self.peek()) {
                break;
            }
            self.scope.push((self.peek(), of));
            self.at += 1;
            if !has_brackets || !self.eat(",") {
                break;
            }
        }
        let parameters = self.scope.len() - outer;
        if (has_brackets && !self.eat(")")) || (!has_brackets && parameters == 0) || !self.eat("=>") {
            return Err(self.error(ErrorKind::Function, &first));
        }
        let body = self.expression()?;
        self.scope.truncate(outer);
        let of = body.of;
        Ok(self.node(first.start, Operation::Lambda(parameters), vec![body], of))
    }
}

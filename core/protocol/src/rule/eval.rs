//! Evaluates a rule as JavaScript would, except that arithmetic on null and results that are NaN are errors, `sort`
//! compares numbers numerically, and objects are equal if their fields are.

use super::error::{ErrorKind, RuleError};
use super::members::{Function, Method};
use super::parser::{Expression, Operation, Operator, Program};
use super::point::{BOOLEAN, Type};
use super::value::Value;
use alloc::vec::Vec;

/// The maximum cost of one evaluation: a step for each operation, and for each item of a list that it handles.
pub(crate) const MAX_STEPS: usize = 2000;

type Evaluated<T = Value> = Result<T, RuleError>;

impl Program {
    /// Evaluates the rule on the values of [`super::Point::inputs`].
    ///
    /// # Errors
    /// If it uses a null value, computes NaN, or takes more than `MAX_STEPS` steps.
    pub fn evaluate(&self, inputs: &[Value]) -> Result<Value, RuleError> {
        let mut scope = inputs.to_vec();
        scope.resize(self.point().inputs().len(), Value::Null);
        let mut machine = Machine { source: self.source(), scope, steps: 0 };
        match machine.value(&self.root)? {
            Value::Null if self.root.of == BOOLEAN => Ok(Value::Boolean(false)),
            Value::Null => Err(machine.error(ErrorKind::Null, &self.root)),
            answer => Ok(answer),
        }
    }
}

struct Machine<'a> {
    source: &'a str,
    scope: Vec<Value>,
    steps: usize,
}

/// `f64::floor`, which `core` lacks.
fn floor(number: f64) -> f64 {
    // Every larger number is whole already.
    if number.abs() >= 4.5e15 {
        return number;
    }
    let whole = number as i64 as f64;
    if whole > number { whole - 1.0 } else { whole }
}

impl Machine<'_> {
    fn error(&self, kind: ErrorKind, at: &Expression) -> RuleError {
        RuleError::new(kind, self.source, at.span.clone())
    }

    fn spend(&mut self, steps: usize, at: &Expression) -> Evaluated<()> {
        self.steps += steps;
        if self.steps > MAX_STEPS { Err(self.error(ErrorKind::TooSlow, at)) } else { Ok(()) }
    }

    fn as_number(&self, value: &Value, at: &Expression) -> Evaluated<f64> {
        if let Value::Number(number) = value { Ok(*number) } else { Err(self.error(ErrorKind::Null, at)) }
    }

    fn number(&mut self, expression: &Expression) -> Evaluated<f64> {
        let value = self.value(expression)?;
        self.as_number(&value, expression)
    }

    fn checked(&self, number: f64, at: &Expression) -> Evaluated {
        if number.is_nan() { Err(self.error(ErrorKind::NotANumber, at)) } else { Ok(Value::Number(number)) }
    }

    /// The values of the operands, with lists flattened.
    fn flatten(&mut self, operands: &[Expression]) -> Evaluated<Vec<Value>> {
        let mut values = Vec::new();
        for operand in operands {
            match (self.value(operand)?, operand.of) {
                (Value::Items(items), Type::List(_)) => {
                    self.spend(items.len(), operand)?;
                    values.extend_from_slice(&items);
                }
                (_, Type::List(_)) => return Err(self.error(ErrorKind::Null, operand)),
                (value, _) => values.push(value),
            }
        }
        Ok(values)
    }

    fn value(&mut self, expression: &Expression) -> Evaluated {
        self.spend(1, expression)?;
        let operands = &expression.operands[..];
        match &expression.operation {
            Operation::Constant(value) => Ok(value.clone()),
            Operation::Variable(position) => Ok(self.scope[*position].clone()),
            Operation::List => Ok(Value::Items(self.flatten(operands)?.into())),
            Operation::Lambda(_) => self.value(&operands[0]),
            Operation::Not => Ok((!self.value(&operands[0])?.is_truthy()).into()),
            Operation::Negate => Ok(Value::Number(-self.number(&operands[0])?)),
            Operation::Choose => {
                let holds = self.value(&operands[0])?.is_truthy();
                self.value(&operands[if holds { 1 } else { 2 }])
            }
            Operation::Binary(operator) => self.binary(*operator, expression),
            Operation::Function(function) => self.function(*function, expression),
            Operation::Method(method, is_optional) => match (self.value(&operands[0])?, method) {
                (Value::Items(fields), Method::Field(field)) => {
                    Ok(fields.get(*field).cloned().unwrap_or(Value::Null))
                }
                (Value::Items(items), _) => self.method(*method, &items, expression),
                _ if *is_optional => Ok(Value::Null),
                _ => Err(self.error(ErrorKind::Null, &operands[0])),
            },
        }
    }

    fn binary(&mut self, operator: Operator, expression: &Expression) -> Evaluated {
        let first = &expression.operands[0];
        let second = &expression.operands[1];
        let left = self.value(first)?;
        let keeps_left = match operator {
            Operator::Default => left != Value::Null,
            Operator::Or => left.is_truthy(),
            Operator::And => !left.is_truthy(),
            Operator::Equal | Operator::Unequal => {
                return Ok(((left == self.value(second)?) == (operator == Operator::Equal)).into());
            }
            _ => {
                let left = self.as_number(&left, first)?;
                let right = self.number(second)?;
                let number = match operator {
                    Operator::Less => return Ok((left < right).into()),
                    Operator::AtMost => return Ok((left <= right).into()),
                    Operator::Greater => return Ok((left > right).into()),
                    Operator::AtLeast => return Ok((left >= right).into()),
                    Operator::Add => left + right,
                    Operator::Subtract => left - right,
                    Operator::Multiply => left * right,
                    Operator::Divide => left / right,
                    _ => left % right,
                };
                return self.checked(number, expression);
            }
        };
        let value = if keeps_left { left } else { self.value(second)? };
        Ok(if expression.of == BOOLEAN { value.is_truthy().into() } else { value })
    }

    fn function(&mut self, function: Function, expression: &Expression) -> Evaluated {
        let mut result = match function {
            Function::Min => f64::INFINITY,
            Function::Max => f64::NEG_INFINITY,
            _ => 0.0,
        };
        for operand in expression.operands.chunks(1) {
            for value in self.flatten(operand)? {
                let number = self.as_number(&value, &operand[0])?;
                // `f64::min` may return either zero, depending on the platform.
                result = match function {
                    Function::Min if number < result => number,
                    Function::Max if number > result => number,
                    Function::Min | Function::Max => result,
                    Function::Sum => result + number,
                    Function::Abs => number.abs(),
                    Function::Floor => floor(number),
                    Function::Ceil => -floor(-number),
                    Function::Round => floor(number + 0.5),
                };
            }
        }
        self.checked(result, expression)
    }

    fn apply(&mut self, lambda: &Expression, first: &Value, second: &Value) -> Evaluated {
        let outer = self.scope.len();
        let parameters = if let Operation::Lambda(parameters) = lambda.operation { parameters } else { 0 };
        self.scope.extend([first, second].into_iter().take(parameters).cloned());
        let value = self.value(lambda);
        self.scope.truncate(outer);
        value
    }

    fn method(&mut self, method: Method, items: &[Value], expression: &Expression) -> Evaluated {
        let arguments = &expression.operands[1..];
        let length = items.len() as i64;
        let from_end = |index: f64| if index as i64 >= 0 { index as i64 } else { length + index as i64 };
        let item = |index: i64| usize::try_from(index).ok().and_then(|index| items.get(index)).cloned();
        if !matches!(method, Method::Length | Method::Index | Method::At) {
            self.spend(items.len(), expression)?;
        }
        Ok(match method {
            Method::Length => Value::Number(length as f64),
            Method::Index => {
                let index = self.number(&arguments[0])?;
                if floor(index) == index { item(index as i64).unwrap_or(Value::Null) } else { Value::Null }
            }
            Method::At => item(from_end(self.number(&arguments[0])?)).unwrap_or(Value::Null),
            Method::Slice => {
                let start = if let Some(start) = arguments.first() { self.number(start)? } else { 0.0 };
                let start = from_end(start).clamp(0, length);
                let end = if let Some(end) = arguments.get(1) { from_end(self.number(end)?) } else { length };
                Value::object(&items[start as usize..end.clamp(start, length) as usize])
            }
            Method::Includes | Method::IndexOf => {
                let wanted = self.value(&arguments[0])?;
                let found = items.iter().position(|item| *item == wanted);
                if method == Method::Includes { found.is_some().into() } else { position(found) }
            }
            Method::Concat => Value::Items([items, &self.flatten(arguments)?].concat().into()),
            Method::Reverse => items.iter().rev().cloned().collect(),
            Method::Sort => self.sort(items, expression)?,
            Method::Reduce => {
                let (mut total, rest) = match (arguments.get(1), items) {
                    (Some(initial), _) => (self.value(initial)?, items),
                    (None, [first, rest @ ..]) => (first.clone(), rest),
                    (None, []) => (Value::Null, items),
                };
                for item in rest {
                    total = self.apply(&arguments[0], &total, item)?;
                }
                total
            }
            _ => self.visit(method, items, &arguments[0])?,
        })
    }

    /// The methods that call a function on each item, until the result is known.
    fn visit(&mut self, method: Method, items: &[Value], lambda: &Expression) -> Evaluated {
        let mut kept = Vec::new();
        let mut found = None;
        for step in 0..items.len() {
            let index = if method == Method::FindLast { items.len() - 1 - step } else { step };
            let result = self.apply(lambda, &items[index], &position(Some(index)))?;
            match method {
                Method::Map => kept.push(result),
                Method::Filter if result.is_truthy() => kept.push(items[index].clone()),
                _ if method != Method::Filter && result.is_truthy() != (method == Method::Every) => {
                    found = Some(index);
                    break;
                }
                _ => {}
            }
        }
        Ok(match method {
            Method::Map | Method::Filter => Value::Items(kept.into()),
            Method::Any | Method::Every => (found.is_some() == (method == Method::Any)).into(),
            Method::FindIndex => position(found),
            _ => found.map_or(Value::Null, |index| items[index].clone()),
        })
    }

    /// A stable insertion sort, which accepts a comparison that is not a total order.
    fn sort(&mut self, items: &[Value], expression: &Expression) -> Evaluated {
        let mut sorted = items.to_vec();
        for next in 1..sorted.len() {
            for at in (1..=next).rev() {
                let left = &sorted[at - 1];
                let right = &sorted[at];
                self.spend(1, expression)?;
                let is_greater = match expression.operands.get(1) {
                    Some(lambda) => {
                        let order = self.apply(lambda, left, right)?;
                        self.as_number(&order, lambda)? > 0.0
                    }
                    None => self.as_number(left, expression)? > self.as_number(right, expression)?,
                };
                if !is_greater {
                    break;
                }
                sorted.swap(at - 1, at);
            }
        }
        Ok(Value::Items(sorted.into()))
    }
}

/// An index, or -1.
fn position(index: Option<usize>) -> Value {
    Value::Number(index.map_or(-1.0, |index| index as f64))
}

//! Canonical state hashing: one hash (the *essence*) of everything that can still affect behaviour, under any renaming
//! of the nodes.
//!
//! The search must merge states that differ only in data that no step reads again (timestamps, packet numbers, failure
//! counters), or only in the IDs of symmetric nodes. Every state in the core is serializable, so the hash is computed
//! by a serializer. It visits every field, including newly added ones, and [`Rules`] lists the few fields that are
//! skipped or unordered.
//!
//! Invariant: any field that no rule mentions is hashed, in order. A rule that skips too much would hide states. The
//! test `symmetry_merges_states_and_loses_none` would catch that, as would a known bug that is no longer found.

use kraftscope_core::id::NodeId;
use kraftscope_models::seen::fold;
use serde::Serialize;
use serde::ser::{self, Serializer};
use std::fmt;

/// How a field is hashed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldRule {
    /// Hash the field, including the order of its elements.
    Keep,
    /// Ignore the field.
    Skip,
    /// Ignore the order of the field's elements.
    Unordered,
    /// Hash only the field's enum variants, not the numbers in them.
    Shape,
    /// Hash correlation IDs, which are otherwise ignored. These are assigned by the network from a small range.
    Number,
}

/// Decides how to hash the field `field` of the struct or variant `of`.
pub type Rules = fn(of: &'static str, field: &'static str) -> FieldRule;

/// A renaming of the nodes: `NodeId(n)` becomes `NodeId(names.0[n])`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names(Box<[u16; 256]>);

impl Names {
    /// The renaming that changes nothing.
    pub(crate) fn identity() -> Names {
        let mut names = Box::new([0; 256]);
        for (id, name) in names.iter_mut().enumerate() {
            *name = id as u16;
        }
        Names(names)
    }

    /// Renames node `ids[i]` to `ids[order[i]]`.
    pub(crate) fn permuted(ids: &[NodeId], order: &[usize]) -> Names {
        let mut names = Names::identity();
        for (id, &place) in ids.iter().zip(order) {
            names.0[usize::from(id.0)] = ids[place].0;
        }
        names
    }

    /// All permutations of these nodes, starting with the identity.
    pub(crate) fn all(ids: &[NodeId]) -> Vec<Names> {
        let mut orders: Vec<Vec<usize>> = vec![Vec::new()];
        for place in 0..ids.len() {
            let longer = |order: &Vec<usize>| {
                let order = order.clone();
                (0..=order.len()).rev().map(move |at| {
                    let mut order = order.clone();
                    order.insert(at, place);
                    order
                })
            };
            orders = orders.iter().flat_map(longer).collect();
        }
        orders.iter().map(|order| Names::permuted(ids, order)).collect()
    }

    /// The new name of `id`.
    pub(crate) fn of(&self, id: NodeId) -> NodeId {
        NodeId(self.0[usize::from(id.0)])
    }
}

/// The hash of the canonical form of `value`.
///
/// # Panics
/// If `value` fails to serialize. A fallback hash would merge distinct states.
pub(crate) fn essence(value: &impl Serialize, rules: Rules, names: &Names) -> u64 {
    let walker = Walker { rules, names, unordered: false, shape: false, numbers: false, is_node: false };
    value.serialize(walker).expect("every state can be hashed")
}

#[derive(Clone, Copy)]
struct Walker<'a> {
    rules: Rules,
    names: &'a Names,
    unordered: bool,
    shape: bool,
    numbers: bool,
    /// Whether the next number is a node ID or a directory ID.
    is_node: bool,
}

/// The serializer's error type. No type in the core produces it.
#[derive(Debug)]
pub struct Unreadable(String);

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Unreadable {}

impl ser::Error for Unreadable {
    fn custom<T: fmt::Display>(what: T) -> Unreadable {
        Unreadable(what.to_string())
    }
}

impl<'a> Walker<'a> {
    fn leaf(self, number: u64) -> Result<u64, Unreadable> {
        // A directory ID is the node ID plus 256 for each earlier disk.
        let renamed = u64::from(self.names.of(NodeId(number as u16 & 0xff)).0) | number & !0xff;
        Ok(match (self.shape, self.is_node) {
            (true, _) => 1,
            (false, true) => fold(1, renamed),
            (false, false) => fold(1, number),
        })
    }

    fn inside(self) -> Walker<'a> {
        Walker { unordered: false, is_node: false, ..self }
    }

    fn compound(self, of: &'static str, seed: u64) -> Compound<'a> {
        Compound { walker: self, of, hash: fold(2, seed), key: 0 }
    }
}

/// A collection or struct that is being hashed.
struct Compound<'a> {
    walker: Walker<'a>,
    of: &'static str,
    hash: u64,
    key: u64,
}

impl Compound<'_> {
    fn add(&mut self, part: u64, unordered: bool) {
        self.hash = if unordered { self.hash.wrapping_add(fold(3, part)) } else { fold(self.hash, part) };
    }

    fn element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unreadable> {
        let part = value.serialize(self.walker.inside())?;
        self.add(part, self.walker.unordered);
        Ok(())
    }

    fn field<T: Serialize + ?Sized>(&mut self, name: &'static str, value: &T) -> Result<(), Unreadable> {
        let mut walker = self.walker.inside();
        match (walker.rules)(self.of, name) {
            FieldRule::Keep => {}
            FieldRule::Skip => return Ok(()),
            FieldRule::Unordered => walker.unordered = true,
            FieldRule::Shape => walker.shape = true,
            FieldRule::Number => walker.numbers = true,
        }
        let part = value.serialize(walker)?;
        self.add(part, false);
        Ok(())
    }
}

macro_rules! numbers {
    ($($name:ident: $type:ty),*) => {
        $(fn $name(self, value: $type) -> Result<u64, Unreadable> {
            self.leaf(value as u64)
        })*
    };
}

impl<'a> Serializer for Walker<'a> {
    type Ok = u64;
    type Error = Unreadable;
    type SerializeSeq = Compound<'a>;
    type SerializeTuple = Compound<'a>;
    type SerializeTupleStruct = Compound<'a>;
    type SerializeTupleVariant = Compound<'a>;
    type SerializeMap = Compound<'a>;
    type SerializeStruct = Compound<'a>;
    type SerializeStructVariant = Compound<'a>;

    numbers! {
        serialize_bool: bool, serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64,
        serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64, serialize_char: char
    }

    fn serialize_f32(self, value: f32) -> Result<u64, Unreadable> {
        self.leaf(u64::from(value.to_bits()))
    }

    fn serialize_f64(self, value: f64) -> Result<u64, Unreadable> {
        self.leaf(value.to_bits())
    }

    fn serialize_str(self, value: &str) -> Result<u64, Unreadable> {
        self.serialize_bytes(value.as_bytes())
    }

    fn serialize_bytes(self, value: &[u8]) -> Result<u64, Unreadable> {
        Ok(value.iter().fold(fold(4, value.len() as u64), |hash, &byte| fold(hash, u64::from(byte))))
    }

    fn serialize_none(self) -> Result<u64, Unreadable> {
        Ok(fold(5, 0))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<u64, Unreadable> {
        Ok(fold(6, value.serialize(self)?))
    }

    fn serialize_unit(self) -> Result<u64, Unreadable> {
        Ok(fold(7, 0))
    }

    fn serialize_unit_struct(self, _name: &'static str) -> Result<u64, Unreadable> {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: &'static str, index: u32, _: &'static str) -> Result<u64, Unreadable> {
        Ok(fold(8, u64::from(index)))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Result<u64, Unreadable> {
        match name {
            // Timestamps are ignored, because the world controls the clock.
            "Time" => Ok(fold(9, 0)),
            "Correlation" if !self.numbers => Ok(fold(9, 1)),
            // A directory ID is renamed along with its node.
            "NodeId" | "DirectoryId" => value.serialize(Walker { is_node: true, ..self }),
            _ => value.serialize(self),
        }
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Result<u64, Unreadable> {
        Ok(fold(fold(10, u64::from(index)), value.serialize(self.inside())?))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound("", 11))
    }

    fn serialize_tuple(self, _: usize) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound("", 12))
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound("", 13))
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Compound<'a>, Unreadable> {
        Ok(self.inside().compound("", fold(14, u64::from(index))))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound("", 15))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound(name, 16))
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Compound<'a>, Unreadable> {
        Ok(self.compound(variant, fold(17, u64::from(index))))
    }
}

macro_rules! elements {
    ($($trait:ident $method:ident),*) => {
        $(impl ser::$trait for Compound<'_> {
            type Ok = u64;
            type Error = Unreadable;

            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unreadable> {
                self.element(value)
            }

            fn end(self) -> Result<u64, Unreadable> {
                Ok(self.hash)
            }
        })*
    };
}

elements! {
    SerializeSeq serialize_element, SerializeTuple serialize_element,
    SerializeTupleStruct serialize_field, SerializeTupleVariant serialize_field
}

/// The order of a map's keys depends on node IDs, so it is always ignored.
impl ser::SerializeMap for Compound<'_> {
    type Ok = u64;
    type Error = Unreadable;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Unreadable> {
        self.key = key.serialize(self.walker.inside())?;
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unreadable> {
        let part = fold(self.key, value.serialize(self.walker.inside())?);
        self.add(part, true);
        Ok(())
    }

    fn end(self) -> Result<u64, Unreadable> {
        Ok(self.hash)
    }
}

macro_rules! fields {
    ($($trait:ident),*) => {
        $(impl ser::$trait for Compound<'_> {
            type Ok = u64;
            type Error = Unreadable;

            fn serialize_field<T: Serialize + ?Sized>(
                &mut self,
                name: &'static str,
                value: &T,
            ) -> Result<(), Unreadable> {
                self.field(name, value)
            }

            fn end(self) -> Result<u64, Unreadable> {
                Ok(self.hash)
            }
        })*
    };
}

fields! { SerializeStruct, SerializeStructVariant }

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::id::{DirectoryId, NodeList, Offset, ReplicaKey};
    use kraftscope_core::time::Time;
    use std::collections::BTreeMap;

    #[derive(Serialize)]
    struct State {
        leader: NodeId,
        isr: NodeList,
        ends: BTreeMap<NodeId, Offset>,
        since: Time,
        failures: u32,
        successor: Option<u64>,
    }

    fn rules(of: &'static str, field: &'static str) -> FieldRule {
        match (of, field) {
            ("State", "failures") => FieldRule::Skip,
            ("State", "successor") => FieldRule::Shape,
            ("NodeList", "ids") => FieldRule::Unordered,
            _ => FieldRule::Keep,
        }
    }

    fn state(nodes: [u16; 3]) -> State {
        let ids = nodes.map(NodeId);
        State {
            leader: ids[0],
            isr: NodeList::of(&ids[..2]),
            ends: ids.into_iter().zip([7, 8, 9].map(Offset)).collect(),
            since: Time(5),
            failures: 3,
            successor: Some(4),
        }
    }

    fn plain(state: &State) -> u64 {
        essence(state, rules, &Names::identity())
    }

    /// Source: by definition.
    #[test]
    fn skipped_fields_do_not_affect_the_hash() {
        let other = State { since: Time(6), failures: 9, successor: Some(8), ..state([1, 2, 3]) };
        assert_eq!(plain(&state([1, 2, 3])), plain(&other));
        assert_ne!(plain(&state([1, 2, 3])), plain(&State { successor: None, ..state([1, 2, 3]) }));
        assert_ne!(plain(&state([1, 2, 3])), plain(&State { leader: NodeId(2), ..state([1, 2, 3]) }));
    }

    /// Source: by definition; node lists and maps keyed by node are unordered.
    #[test]
    fn renaming_a_state_is_equivalent_to_renaming_its_nodes() {
        let ids = [NodeId(1), NodeId(2), NodeId(3)];
        let names = Names::permuted(&ids, &[2, 0, 1]);
        assert_eq!(essence(&state([1, 2, 3]), rules, &names), plain(&state([3, 1, 2])));
        assert_ne!(plain(&state([1, 2, 3])), plain(&state([3, 1, 2])));
    }

    /// Source: KIP-853; here a directory's ID is the same as its node's.
    #[test]
    fn a_directory_is_renamed_with_its_node() {
        let key = |n: u16| ReplicaKey { id: NodeId(n), directory: DirectoryId(u32::from(n)) };
        let names = Names::permuted(&[NodeId(1), NodeId(2)], &[1, 0]);
        assert_eq!(essence(&key(1), rules, &names), essence(&key(2), rules, &Names::identity()));
    }
}

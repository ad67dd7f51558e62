//! Formats a core value as one line of text: `LeaderElected partition=orders-0 leader=broker-2 leader_epoch=1`.
//!
//! This is a serde serializer, so a new note or record needs no code here. Types are recognized by name.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::id::{NodeId, TopicId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::Span;
use kraftscope_simulator::world::words::{self, Names};
use serde::Serialize;
use serde::ser::{self, Impossible};

/// Formats a note with the core's identifiers: its name, then its fields.
pub fn note(note: &Note, names: &Names) -> String {
    note.serialize(Plain { names, name: "", bare: false }).unwrap_or_else(UnsupportedValue::placeholder)
}

/// Formats a metadata record: its kind, then its fields. Nodes are shown as numbers.
pub(super) fn record(record: &MetadataRecord, names: &Names) -> String {
    record.serialize(Plain { names, name: "", bare: true }).unwrap_or_else(UnsupportedValue::placeholder)
}

/// The error for a value with no plain-text form. No note or record contains such a value.
#[derive(Debug)]
struct UnsupportedValue(String);

impl UnsupportedValue {
    /// The text to print in place of the note or record, so that the mistake shows in a case's output.
    fn placeholder(self) -> String {
        format!("<cannot print {self}>")
    }
}

impl fmt::Display for UnsupportedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl core::error::Error for UnsupportedValue {}

impl ser::Error for UnsupportedValue {
    fn custom<T: fmt::Display>(message: T) -> UnsupportedValue {
        UnsupportedValue(message.to_string())
    }
}

/// The field that holds a note's name and, here, a record's kind.
const VARIANT: &str = "note";

/// Serializes one value to text. `name` is the enclosing type.
#[derive(Clone, Copy)]
struct Plain<'a> {
    names: &'a Names,
    name: &'static str,
    /// Whether nodes are printed as plain numbers and absent fields are omitted.
    bare: bool,
}

/// A struct being serialized, with the fields formatted so far.
struct Fields<'a> {
    plain: Plain<'a>,
    fields: Vec<(&'static str, String)>,
}

/// A list being serialized.
struct Items<'a> {
    plain: Plain<'a>,
    items: Vec<String>,
}

macro_rules! plainly {
    ($($method:ident $type:ty,)+) => {
        $(fn $method(self, value: $type) -> Result<String, UnsupportedValue> {
            self.number(value as u64)
        })+
    };
}

impl Plain<'_> {
    fn number(self, value: u64) -> Result<String, UnsupportedValue> {
        Ok(match self.name {
            "NodeId" if self.bare => NodeId(value as u16).number().to_string(),
            "NodeId" => NodeId(value as u16).to_string(),
            "TopicId" => self.names.name(TopicId(value as u16)),
            "Span" => words::show_span(Span(value)),
            _ => value.to_string(),
        })
    }
}

impl<'a> ser::Serializer for Plain<'a> {
    type Ok = String;
    type Error = UnsupportedValue;
    type SerializeSeq = Items<'a>;
    type SerializeTuple = Items<'a>;
    type SerializeTupleStruct = Impossible<String, UnsupportedValue>;
    type SerializeTupleVariant = Impossible<String, UnsupportedValue>;
    type SerializeMap = Impossible<String, UnsupportedValue>;
    type SerializeStruct = Fields<'a>;
    type SerializeStructVariant = Fields<'a>;

    plainly! {
        serialize_u8 u8, serialize_u16 u16, serialize_u32 u32, serialize_u64 u64,
        serialize_i8 i8, serialize_i16 i16, serialize_i32 i32, serialize_i64 i64,
    }

    fn serialize_f32(self, value: f32) -> Result<String, UnsupportedValue> {
        Ok(value.to_string())
    }

    fn serialize_f64(self, value: f64) -> Result<String, UnsupportedValue> {
        Ok(value.to_string())
    }

    fn serialize_bool(self, value: bool) -> Result<String, UnsupportedValue> {
        Ok(String::from(if value { "yes" } else { "no" }))
    }

    fn serialize_char(self, value: char) -> Result<String, UnsupportedValue> {
        Ok(value.to_string())
    }

    fn serialize_str(self, value: &str) -> Result<String, UnsupportedValue> {
        Ok(value.to_string())
    }

    fn serialize_bytes(self, _: &[u8]) -> Result<String, UnsupportedValue> {
        Err(UnsupportedValue(String::from("bytes")))
    }

    fn serialize_none(self) -> Result<String, UnsupportedValue> {
        Ok(String::from(if self.bare { "" } else { "none" }))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<String, UnsupportedValue> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<String, UnsupportedValue> {
        Ok(String::new())
    }

    fn serialize_unit_struct(self, name: &'static str) -> Result<String, UnsupportedValue> {
        Ok(String::from(name))
    }

    fn serialize_unit_variant(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
    ) -> Result<String, UnsupportedValue> {
        Ok(String::from(name))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Result<String, UnsupportedValue> {
        value.serialize(Plain { name, ..self })
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
        value: &T,
    ) -> Result<String, UnsupportedValue> {
        Ok(format!("{name}:{}", value.serialize(self)?))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Items<'a>, UnsupportedValue> {
        Ok(Items { plain: self, items: Vec::new() })
    }

    fn serialize_tuple(self, _: usize) -> Result<Items<'a>, UnsupportedValue> {
        Ok(Items { plain: self, items: Vec::new() })
    }

    fn serialize_tuple_struct(
        self,
        name: &'static str,
        _: usize,
    ) -> Result<Impossible<String, UnsupportedValue>, UnsupportedValue> {
        Err(UnsupportedValue(String::from(name)))
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Impossible<String, UnsupportedValue>, UnsupportedValue> {
        Err(UnsupportedValue(String::from(name)))
    }

    fn serialize_map(
        self,
        _: Option<usize>,
    ) -> Result<Impossible<String, UnsupportedValue>, UnsupportedValue> {
        Err(UnsupportedValue(String::from("map")))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Fields<'a>, UnsupportedValue> {
        Ok(Fields { plain: Plain { name, ..self }, fields: Vec::new() })
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
        _: usize,
    ) -> Result<Fields<'a>, UnsupportedValue> {
        let fields = alloc::vec![(VARIANT, String::from(name))];
        Ok(Fields { plain: Plain { name, ..self }, fields })
    }
}

impl Fields<'_> {
    fn add<T: Serialize + ?Sized>(&mut self, key: &'static str, value: &T) -> Result<(), UnsupportedValue> {
        let text = value.serialize(Plain { name: "", ..self.plain })?;
        self.fields.push((key, text));
        Ok(())
    }

    fn field(&self, key: &str) -> &str {
        self.fields.iter().find(|(name, _)| *name == key).map_or("", |(_, text)| text)
    }

    fn finish(self) -> Result<String, UnsupportedValue> {
        match self.plain.name {
            "TopicPartition" => Ok(format!("{}-{}", self.field("topic"), self.field("partition"))),
            "NodeList" => Ok(list(self.field("ids"), self.field("length"))),
            "ReplicaKey" => Ok(String::from(self.field("id"))),
            _ => {
                let there = self.fields.iter().filter(|(_, text)| !text.is_empty());
                let words = there.map(|(key, text)| match *key {
                    VARIANT => text.clone(),
                    _ => format!("{key}={text}"),
                });
                Ok(words.collect::<Vec<_>>().join(" "))
            }
        }
    }
}

/// Formats the first `length` ids as `[1, 2]`.
fn list(ids: &str, length: &str) -> String {
    let length = length.parse().unwrap_or(0);
    let numbers: Vec<&str> =
        ids.split(',').take(length).map(|id| id.rsplit('-').next().unwrap_or(id)).collect();
    format!("[{}]", numbers.join(", "))
}

impl ser::SerializeStruct for Fields<'_> {
    type Ok = String;
    type Error = UnsupportedValue;

    fn serialize_field<T: Serialize + ?Sized>(
        &mut self,
        key: &'static str,
        value: &T,
    ) -> Result<(), UnsupportedValue> {
        self.add(key, value)
    }

    fn end(self) -> Result<String, UnsupportedValue> {
        self.finish()
    }
}

impl ser::SerializeStructVariant for Fields<'_> {
    type Ok = String;
    type Error = UnsupportedValue;

    fn serialize_field<T: Serialize + ?Sized>(
        &mut self,
        key: &'static str,
        value: &T,
    ) -> Result<(), UnsupportedValue> {
        self.add(key, value)
    }

    fn end(self) -> Result<String, UnsupportedValue> {
        self.finish()
    }
}

macro_rules! items {
    ($trait:ident $method:ident) => {
        impl ser::$trait for Items<'_> {
            type Ok = String;
            type Error = UnsupportedValue;

            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), UnsupportedValue> {
                self.items.push(value.serialize(self.plain)?);
                Ok(())
            }

            fn end(self) -> Result<String, UnsupportedValue> {
                Ok(self.items.join(","))
            }
        }
    };
}

items!(SerializeSeq serialize_element);
items!(SerializeTuple serialize_element);

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_protocol::id::{LeaderEpoch, NodeList, TopicPartition};
    use kraftscope_protocol::note::{ChangeReason, LeaderChoice};

    #[test]
    fn a_record_prints_its_kind_and_the_fields_that_are_set() {
        let record_of = |fenced| MetadataRecord::BrokerRegistrationChange {
            broker: NodeId::broker(1),
            broker_epoch: kraftscope_protocol::id::BrokerEpoch(7),
            fenced,
            in_controlled_shutdown: false,
        };
        let shown = |fenced| record(&record_of(fenced), &Names::default());
        let rest = "in_controlled_shutdown=no";
        assert_eq!(
            shown(Some(true)),
            format!("BrokerRegistrationChange broker=1 broker_epoch=7 fenced=yes {rest}")
        );
        assert_eq!(shown(None), format!("BrokerRegistrationChange broker=1 broker_epoch=7 {rest}"));
    }

    #[test]
    fn a_note_prints_its_name_and_fields() {
        let names = Names(alloc::vec![words::short("orders").expect("short")]);
        let elected = Note::LeaderElected {
            partition: TopicPartition { topic: TopicId(0), partition: 3 },
            leader: NodeId::broker(2),
            leader_epoch: LeaderEpoch(1),
            replicas: NodeList::brokers(&[1, 2]),
            isr: NodeList::brokers(&[2]),
            choice: LeaderChoice::InSync,
            reason: ChangeReason::Fenced,
        };
        assert_eq!(
            note(&elected, &names),
            "LeaderElected partition=orders-3 leader=broker-2 leader_epoch=1 replicas=[1, 2] isr=[2] \
             choice=InSync reason=Fenced"
        );
        assert_eq!(note(&Note::NetworkChanged, &names), "NetworkChanged");
        let fenced = Note::BrokerFenced {
            broker: NodeId::broker(1),
            silent: Span(9_500_000),
            session_timeout: Span(9_000_000),
        };
        assert_eq!(note(&fenced, &names), "BrokerFenced broker=broker-1 silent=9500ms session_timeout=9s");
    }
}

//! Compares the responses of a simulated cluster with those of real Kafka, field by field.
//!
//! `recorded` contains raw requests and responses from Apache Kafka 4.2.0 on three combined nodes. Each case sends the
//! same requests to a simulated cluster in every version that both support. [`differences`] lists the fields that may
//! differ and why.
//!
//! With `KRAFTSCOPE_RECORD=127.0.0.1:19091,127.0.0.1:19092,127.0.0.1:19093`, the cases run against the Kafka cluster at
//! those addresses (nodes 1, 2 and 3, new and empty) and record its responses.

mod cases;
mod differences;
mod kafka;

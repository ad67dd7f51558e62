//! Checks the result of a run against independent measurements. The runs come from `test_support::runs`.

mod harms;
mod ledger;
mod naive;
mod states;

//! One input with its output, and what it means for two outputs to agree.

/// One input and the lines that it printed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// A command of a case file, or several that are separated by `; `.
    pub input: String,
    /// The printed lines.
    pub output: Vec<String>,
    /// False for a command that only configures the component or prints its state.
    pub counts: bool,
}

impl Step {
    pub(crate) fn commands(&self) -> impl Iterator<Item = &str> {
        self.input.split("; ")
    }
}

/// Removes the orders that Kafka leaves to hash tables: of messages within a millisecond, of ballots, and of adjacent
/// records about different partitions. Every line has its time, so sorting hides no delay.
pub(crate) fn canonical(output: &[String]) -> Vec<String> {
    let (mut messages, mut lines): (Vec<String>, Vec<String>) =
        output.iter().map(|line| sort_ballots(line)).partition(|line| line.contains("->"));
    for run in lines.chunk_by_mut(|one, next| changed_partition(one).and(changed_partition(next)).is_some()) {
        run.sort_by(|one, other| changed_partition(one).cmp(&changed_partition(other)));
    }
    messages.sort();
    lines.extend(messages);
    lines
}

fn changed_partition(line: &str) -> Option<&str> {
    line.strip_prefix("record PartitionChange ")?.split(' ').next()
}

fn sort_ballots(line: &str) -> String {
    let mut line = line.to_owned();
    for key in ["granted=[", "refused=["] {
        if let Some((before, rest)) = line.split_once(key)
            && let Some((list, after)) = rest.split_once(']')
        {
            let mut voters: Vec<&str> = list.split(", ").collect();
            voters.sort_unstable();
            line = format!("{before}{key}{}]{after}", voters.join(", "));
        }
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    fn agree(one: &str, other: &str) -> bool {
        let lines = |text: &str| canonical(&text.lines().map(String::from).collect::<Vec<_>>());
        lines(one) == lines(other)
    }

    fn order_matters(first: &str, second: &str) -> bool {
        !agree(&format!("{first}\n{second}"), &format!("{second}\n{first}"))
    }

    #[test]
    fn only_orders_that_kafka_leaves_to_hash_tables_are_ignored() {
        assert!(!order_matters("-> 2 Fetch NONE", "-> 3 Fetch NONE"));
        assert!(!order_matters("record PartitionChange a-0 isr=[1]", "record PartitionChange b-0 isr=[1]"));
        assert!(agree("Candidate granted=[3, 1] refused=[]", "Candidate granted=[1, 3] refused=[]"));
        assert!(order_matters("record PartitionChange a-0 isr=[1]", "record PartitionChange a-0 isr=[2]"));
        assert!(order_matters("record PartitionChange a-0 isr=[1]", "record UnregisterBroker broker=2"));
        assert!(order_matters("Unattached epoch=1", "Prospective epoch=1"));
        assert!(!agree("a-0 isr=[1, 2]", "a-0 isr=[2, 1]"));
        assert!(!agree("-> 2 Fetch NONE", "+1ms -> 2 Fetch NONE"));
    }
}

package org.apache.kafka.controller;

import org.apache.kafka.common.Uuid;

/** A partition such as `a-0`. A topic's name is one letter, from which its ID follows. */
record PartitionName(String topic, int index) {
    static PartitionName parse(String text) {
        String[] parts = text.split("-");
        return new PartitionName(parts[0], Integer.parseInt(parts[1]));
    }

    static PartitionName of(Uuid topicId, int index) {
        return new PartitionName(Character.toString((int) topicId.getLeastSignificantBits()), index);
    }

    Uuid topicId() {
        return new Uuid(1, topic.charAt(0));
    }

    @Override
    public String toString() {
        return topic + "-" + index;
    }
}

"""Sends numbered records to a topic and reads them back in a group, until it has read each.

    python steady.py BOOTSTRAP TOPIC COUNT

Prints `acked N` and `read N`. Nothing here knows of failures: the client has to get over them by itself.
The client's log goes to stderr, as do the stacks of all threads every 50 seconds. The test prints stderr on a timeout.
"""

import faulthandler
import logging
import sys
import threading
import time

from kafka import KafkaConsumer, KafkaProducer

BOOTSTRAP, TOPIC, COUNT = sys.argv[1], sys.argv[2], int(sys.argv[3])

logging.basicConfig(level=logging.INFO, format="%(relativeCreated)6d ms %(levelname)s %(name)s: %(message)s")
faulthandler.dump_traceback_later(50, repeat=True)


def say(what, number):
    # In one piece: two threads say something.
    sys.stdout.write(f"{what} {number}\n")
    sys.stdout.flush()


def read():
    consumer = KafkaConsumer(TOPIC, bootstrap_servers=BOOTSTRAP, group_id="readers", auto_offset_reset="earliest")
    # Load the topic's metadata before joining, to avoid a defect in kafka-python 3.0.12. If the group leader has no
    # metadata yet, it assigns no partitions and rejoins when the metadata arrives. If poll() then times out between the
    # JoinGroup and SyncGroup responses, ConsumerCoordinator.need_rejoin() is already false, so no later poll() applies
    # the new assignment or resumes heartbeats.
    consumer.partitions_for_topic(TOPIC)
    left = set(range(COUNT))
    while left:
        for records in consumer.poll(timeout_ms=200).values():
            for record in records:
                left.discard(int(record.value))
                say("read", int(record.value))
    consumer.close()


reader = threading.Thread(target=read)
reader.start()
producer = KafkaProducer(bootstrap_servers=BOOTSTRAP, acks="all")
for number in range(COUNT):
    sent = producer.send(TOPIC, str(number).encode())
    sent.add_callback(lambda _, number=number: say("acked", number))
    sent.add_errback(lambda error, number=number: say(f"failed {error!r}", number))
    time.sleep(0.05)
producer.close()
reader.join()

package org.apache.kafka.raft;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;

/** Collects the requests of one incarnation of a replica, and numbers them from 1. */
final class Channel implements NetworkChannel {
    record Sent(
        int number, Outbound text, RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> response) {
        int to() {
            return request.destination().id();
        }

        void complete(ApiMessage message) {
            response.complete(new RaftResponse.Inbound(request.correlationId(), message, request.destination()));
        }
    }

    private record Unnumbered(RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> response) {}

    private final List<Sent> sent = new ArrayList<>();
    private final List<Unnumbered> unnumbered = new ArrayList<>();
    private int correlation;

    /** The requests since the last call. Kafka sends a round in hash order, so they are numbered by destination. */
    List<Sent> takeNew(SnapshotScale download) {
        int first = sent.size();
        unnumbered.sort(Comparator.comparingInt(next -> next.request().destination().id()));
        for (Unnumbered next : unnumbered) {
            Outbound text = Outbound.request(next.request().data(), download);
            sent.add(new Sent(sent.size() + 1, text, next.request(), next.response()));
        }
        unnumbered.clear();
        return sent.subList(first, sent.size());
    }

    Sent get(int number) {
        return sent.get(number - 1);
    }

    Optional<Sent> lastTo(int node) {
        for (int number = sent.size(); number > 0; number--) {
            if (get(number).to() == node) {
                return Optional.of(get(number));
            }
        }
        return Optional.empty();
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        CompletableFuture<RaftResponse.Inbound> response = new CompletableFuture<>();
        unnumbered.add(new Unnumbered(request, response));
        return response;
    }

    @Override
    public int newCorrelationId() {
        return ++correlation;
    }

    @Override
    public ListenerName listenerName() {
        return Nodes.LISTENER;
    }

    @Override
    public void close() {}
}

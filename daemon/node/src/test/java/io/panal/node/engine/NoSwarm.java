package io.panal.node.engine;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.core.engine.KeyMaker;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A stub [Swarm] for a node that is in no swarm. Rejects every swarm operation.
class NoSwarm implements Swarm {
    @Override
    public KeyMaker keys() {
        return new KeyMaker() {
            @Override
            public Cluster.Rotation prepareRotation(
                    Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals) {
                throw new IllegalStateException("nobody rotates outside a swarm");
            }

            @Override
            public String unlockKey() {
                throw new IllegalStateException("nobody locks outside a swarm");
            }
        };
    }

    @Override
    public SwarmStanding standing() {
        return new SwarmStanding.Outside();
    }

    @Override
    public View view() throws IOException {
        throw new HttpRefusal(503, "in no swarm");
    }

    @Override
    public Optional<View> localView() {
        return Optional.empty();
    }

    @Override
    public Response submit(Command command) throws IOException {
        throw new HttpRefusal(503, "in no swarm");
    }

    @Override
    public Membership membership() {
        return Membership.none();
    }

    @Override
    public String init(Init order) throws IOException {
        throw new HttpRefusal(400, "advertise address was " + order.addresses().advertise());
    }

    @Override
    public String restore(Addresses addresses, boolean force, View saved) throws IOException {
        throw new HttpRefusal(400, "advertise address was " + addresses.advertise());
    }

    @Override
    public void join(Join order) throws IOException {
        throw new HttpRefusal(400, "token was " + order.token());
    }

    @Override
    public void leave(boolean force) throws IOException {
        throw new HttpRefusal(503, "This node is not part of a swarm");
    }

    @Override
    public void unlock(String key) throws IOException {
        throw new HttpRefusal(409, "not locked");
    }
}

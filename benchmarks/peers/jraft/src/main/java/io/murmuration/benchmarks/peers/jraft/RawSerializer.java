package io.murmuration.benchmarks.peers.jraft;

import com.alipay.remoting.CustomSerializerManager;
import com.alipay.remoting.DefaultCustomSerializer;
import com.alipay.remoting.InvokeContext;
import com.alipay.remoting.rpc.RequestCommand;
import com.alipay.remoting.rpc.ResponseCommand;
import com.alipay.remoting.rpc.protocol.RpcRequestCommand;
import com.alipay.remoting.rpc.protocol.RpcResponseCommand;
import java.io.Serializable;
import java.util.Objects;

/** Makes Bolt send requests and replies as raw bytes instead of Hessian. Thread-safe. */
final class RawSerializer extends DefaultCustomSerializer {
    /** A request or a reply. An empty reply means that the request failed. */
    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Bytes(byte[] data) implements Serializable {}

    /** Must be called exactly once in each JVM. */
    static void register() {
        CustomSerializerManager.registerCustomSerializer(Bytes.class.getName(), new RawSerializer());
    }

    @Override
    public <T extends RequestCommand> boolean serializeContent(T request, InvokeContext context) {
        request.setContent(((Bytes) ((RpcRequestCommand) request).getRequestObject()).data());
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean serializeContent(T response) {
        response.setContent(((Bytes) ((RpcResponseCommand) response).getResponseObject()).data());
        return true;
    }

    @Override
    public <T extends RequestCommand> boolean deserializeContent(T request) {
        ((RpcRequestCommand) request).setRequestObject(new Bytes(request.getContent()));
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean deserializeContent(T response, InvokeContext context) {
        // Bolt reports empty content as null.
        byte[] content = Objects.requireNonNullElseGet(response.getContent(), () -> new byte[0]);
        ((RpcResponseCommand) response).setResponseObject(new Bytes(content));
        return true;
    }
}

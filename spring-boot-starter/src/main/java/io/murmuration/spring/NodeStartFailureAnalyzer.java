package io.murmuration.spring;

import io.murmuration.bootstrap.NodeStartException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Prints why the node cannot start, with the remedy, instead of a chain of Spring's exceptions. */
final class NodeStartFailureAnalyzer extends AbstractFailureAnalyzer<NodeStartException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, NodeStartException cause) {
        return new FailureAnalysis(cause.getMessage(), null, cause);
    }
}

package io.raftkms.signer.simulator;

import java.io.PrintWriter;

/** The result of a load: a table for people, or its own fields as JSON. */
public interface LoadReport {
    void print(PrintWriter out);

    /** How the load ended. */
    LoadOutcome outcome();
}

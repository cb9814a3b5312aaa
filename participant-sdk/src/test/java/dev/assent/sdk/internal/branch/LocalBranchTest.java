package dev.assent.sdk.internal.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.spi.resource.AttemptStatus;
import dev.assent.sdk.spi.resource.ResourceBranch;
import org.junit.jupiter.api.Test;

class LocalBranchTest {
    private static final BranchRef REF = new BranchRef(
            new TransactionId(new ClusterId("shop", "k3j9x0ab"), 0, 3, 1),
            new BranchId(new ResourceName("shop-db"), new InstanceId("7c2p4m9q1z5t"), 1));

    private final ResourceBranch open = mock(ResourceBranch.class);
    private final LocalBranch branch = new LocalBranch(REF, 0, open, mock(BranchDriver.class));

    // Otherwise the call being undone never gets a response, and its branch waits for the call until it times out.
    @Test
    void undoReportsUnexpectedException() throws Exception {
        when(open.undo(any())).thenThrow(new IllegalStateException("the driver broke"));
        assertThat(branch.undo(new AttemptStatus()))
                .hasValueSatisfying(why -> assertThat(why).contains("failed").contains("the driver broke"));
    }

    @Test
    void undoReportsError() throws Exception {
        when(open.undo(any())).thenThrow(new NoClassDefFoundError("simulated driver error"));
        assertThat(branch.undo(new AttemptStatus())).isPresent();
    }
}

package dev.assent.spring.semantics;

import dev.assent.sdk.GlobalTransactional;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs work under each annotation. */
class Scopes {
    @GlobalTransactional
    public void global(Runnable work) {
        work.run();
    }

    @GlobalTransactional
    @Transactional
    public void both(Runnable work) {
        work.run();
    }

    @GlobalTransactional(propagation = dev.assent.sdk.Propagation.REQUIRES_NEW)
    @Transactional
    public void newGlobal(Runnable work) {
        work.run();
    }

    @GlobalTransactional(timeout = "2s")
    @Transactional
    public void brief(Runnable work) {
        work.run();
    }

    @Transactional
    public void local(Runnable work) {
        work.run();
    }

    @Transactional(readOnly = true)
    public void readOnly(Runnable work) {
        work.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable work) {
        work.run();
    }

    @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.REQUIRES_NEW)
    public void jakartaRequiresNew(Runnable work) {
        work.run();
    }
}

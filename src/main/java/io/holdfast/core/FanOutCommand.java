package io.holdfast.core;

import java.util.Collection;

/** A command that adds to several subscribers, and can succeed without some of them. */
public interface FanOutCommand extends Command {

    /** Returns a command that adds nothing to those of the given subscribers that allow it. */
    Command skipping(Collection<LimitConsumer> subscribers);
}

package io.holdfast.membergroup;

import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;

import io.holdfast.testing.Transcript;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks the member group state machine against golden transcripts. {@code show NAME} shows a group. */
class GroupTranscriptTest {

    @TestFactory
    Stream<DynamicTest> everyTranscriptMatches() {
        return Transcript.stories(
                GROUPS, (groups, line) -> groups.queries().inspect(new MemberGroupName(line.at(1)), 0, 100));
    }
}

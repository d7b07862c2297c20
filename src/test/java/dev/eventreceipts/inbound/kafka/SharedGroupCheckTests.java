package dev.eventreceipts.inbound.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.test.util.ReflectionTestUtils;

class SharedGroupCheckTests {

    /** Such a container joins no group, but commits its offsets to it. */
    @ParameterizedTest
    @CsvSource({"orders, true", "invoices, false"})
    void containerWithAssignedPartitionsReadsTheirTopic(String topic, boolean expected) {
        var container = new ContainerProperties(new TopicPartitionOffset("orders", 0));

        Boolean reads = ReflectionTestUtils.invokeMethod(SharedGroupCheck.class, "subscribes", container, topic);

        assertThat(reads).isEqualTo(expected);
    }
}

package dev.assent.spring.web;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.web.client.RestTemplateBuilder;

/** Tests the clients that only Spring Boot 3 builds in this way. */
class BootBuildersTest extends CallerTestBase {
    @Test
    void templateFromBootsBuilderTakesPart(@Autowired RestTemplateBuilder builder) {
        assertTakesPart(id -> builder.build().postForLocation(shipping + "/entries/" + id, null));
    }
}

package dev.assent.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.spring.test.TestServices;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;

/** Tests the clients that only Spring Boot 4 builds in this way. */
class BootBuildersTest extends CallerTestBase {
    @Test
    void templateFromBootsBuilderTakesPart(@Autowired RestTemplateBuilder builder) {
        assertTakesPart(id -> builder.build().postForLocation(shipping + "/entries/" + id, null));
    }

    interface ReactiveEntries extends Caller.Entries {}

    @EnableAutoConfiguration
    @ImportHttpServices(group = "blocking", types = Caller.Entries.class)
    @ImportHttpServices(group = "reactive", types = ReactiveEntries.class, clientType = ClientType.WEB_CLIENT)
    static class Groups {}

    @Test
    void httpServiceGroupsAndBootsRestClientBuilderTakePart(@Autowired TestServices services) {
        try (ConfigurableApplicationContext groups = services.start(
                Groups.class,
                Database.pairs(
                        "groups",
                        "spring.main.web-application-type=none",
                        "spring.http.serviceclient.blocking.base-url=" + shipping,
                        "spring.http.serviceclient.reactive.base-url=" + shipping))) {
            RestClient built = groups.getBean(RestClient.Builder.class).build();
            assertTakesPart(id -> {
                groups.getBeansOfType(Caller.Entries.class)
                        .values()
                        .forEach(client -> client.add(id + UUID.randomUUID()));
                built.post().uri(shipping + "/entries/" + id).retrieve().toBodilessEntity();
            });
            assertThat(Database.committed()).hasSize(3);
        }
    }
}

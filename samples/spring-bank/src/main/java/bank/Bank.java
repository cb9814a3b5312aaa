package bank;

import dev.assent.sdk.GlobalTransactional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@RestController
public class Bank {
    private final JdbcClient db;
    private final RestClient http;

    Bank(JdbcClient db, RestClient.Builder http, @Value("${other-bank}") String otherBank) {
        this.db = db;
        this.http = http.baseUrl(otherBank).build();
    }

    public static void main(String[] args) {
        SpringApplication.run(Bank.class, args);
    }

    @PostMapping("/transfer")
    @GlobalTransactional // the only line that uses Assent
    public void transfer(int amount) {
        http.post().uri("/deposit?amount={amount}", amount).retrieve().toBodilessEntity();
        db.sql("UPDATE account SET balance = balance - ?").param(amount).update();
    }

    @PostMapping("/deposit")
    public void deposit(int amount) {
        db.sql("UPDATE account SET balance = balance + ?").param(amount).update();
    }

    @GetMapping("/balance")
    public String balance() {
        return db.sql("SELECT balance FROM account").query(Integer.class).single() + "\n";
    }
}

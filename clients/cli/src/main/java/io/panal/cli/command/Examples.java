package io.panal.cli.command;

import java.util.List;

/// Holds the examples in the help of the everyday commands. All examples use one stack, `shop`.
final class Examples {
    /// The commands of a working day, with which `panal --help` begins.
    static final String EVERYDAY = """
            Everyday commands, in the directory of a compose file:
              panal stack deploy           Build and deploy the stack, and wait until it runs
              panal stack ps               List its tasks
              panal stack logs -f          Follow its logs
              panal stack history          List its releases
              panal stack rollback         Return to its previous good release
              panal service why shop_web   Say why a service does not run
              panal doctor                 Find the swarm's problems, and their remedies
            """;

    /// All examples, one per line. An example belongs to the command with which the line begins.
    static final String ALL = """
            panal audit --stack shop
            panal audit --user ana
            panal completion bash >~/.local/share/bash-completion/completions/panal
            panal config create nginx.conf ./nginx.conf
            panal context create shop --docker host=ssh://root@shop.example.com
            panal context import --use shop luis.zip
            panal context ls
            panal context rm shop
            panal context show
            panal context use shop
            panal context use default   # this computer again
            panal dashboard --read-only
            panal doctor
            panal doctor --json   # all checks, for a script
            panal events --since 1h shop
            panal exec -it shop_web.1 sh
            panal exec shop_db.1 pg_dump -U postgres >shop.sql
            panal install --use root@shop.example.com panal_*.deb
            panal network create --driver overlay --attachable backend
            panal node ls --filter role=manager
            panal node ps worker-1
            panal node update --availability drain worker-1    # before maintenance
            panal node update --availability active worker-1   # afterwards
            panal node what-if worker-1
            panal route logs --tail 20
            panal route ls
            panal route settings --accept-terms --email admin@example.com
            panal secret create db-password ./password.txt
            panal secret ls --filter name=db
            panal service create --name web --replicas 3 --publish 8080:80 nginx
            panal service inspect --pretty shop_web
            panal service logs --follow --tail 20 shop_web
            panal service logs --since 10m shop_web
            panal service ls --filter name=shop
            panal service ps --no-trunc shop_web   # with whole error messages
            panal service rm shop_web
            panal service rollback shop_web
            panal service scale shop_web=5 shop_worker=2
            panal service update --image nginx:1.29 shop_web
            panal service update --force shop_web   # replace all tasks
            panal service why shop_web
            panal stack backup shop
            panal stack config -f compose.yaml -f production.yaml
            panal stack deploy             # this directory's compose file
            panal stack deploy --dry-run   # only show the changes
            panal stack deploy -f compose.yaml -f staging.yaml shop-staging
            panal stack diff   # this directory's compose file against its stack
            panal stack export shop >compose.yaml
            panal stack history   # the stack of this directory's compose file
            panal stack history --no-trunc shop
            panal stack logs -f   # the stack of this directory's compose file
            panal stack logs --since 10m shop
            panal stack ls
            panal stack ps   # the stack of this directory's compose file
            panal stack ps --filter desired-state=running shop
            panal stack restore shop
            panal stack rm shop
            panal stack rollback     # the stack of this directory's compose file
            panal stack rollback 7   # the same stack, to its release 7
            panal stack rollback shop 7
            panal stack services   # the stack of this directory's compose file
            panal login panal.example.com
            panal swarm init --advertise-addr 192.0.2.10
            panal swarm invite --manager
            panal user add luis --view shop >luis.zip
            panal user add ana --deploy shop --names shop.example.com >ana.zip
            panal user add eva --view shop --link
            panal user credentials eva
            panal user link eva --expires 8h
            panal user ls
            panal user revoke eva --all
            panal user rm luis
            panal user update ana --ports 8080
            panal volume backup shop_db
            panal volume ls
            panal volume move shop_db worker-2
            panal volume restore shop_db
            panal volume restore --as shop_db-copy shop_db   # keep the present data
            panal volume snapshots shop_db
            panal whoami
            """;

    private Examples() {}

    /// Returns the examples of a command; empty if the command has none.
    ///
    /// @param path the full command, such as `panal stack deploy`
    static List<String> find(String path) {
        return ALL.lines().filter(line -> (line + " ").startsWith(path + " ")).toList();
    }
}

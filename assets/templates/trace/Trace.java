import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a trace for `synod judge`, with one line for each step of a node.
 *
 * <pre>
 * Trace trace = new Trace("run.jsonl", "0", "1", "2");       // once for the whole cluster
 * </pre>
 *
 * If each node has its own process, give it its own file, and judge the files together. Say whether the node is restarting within a
 * run, because the file is emptied otherwise:
 *
 * <pre>
 * Trace trace = new Trace("node" + me + ".jsonl", isRestart, "0", "1", "2");
 * </pre>
 *
 * Call it after each step, before the node sends its messages and before anything else can change its state:
 *
 * <pre>
 * trace.line("timeout", me, state(), null);                  // it has started an election
 * trace.line("client_request", me, state(), null);           // it has appended a command
 * trace.line("deliver", me, state(), message, reply);        // it has handled a message
 * trace.line("restart", me, state(), null);                  // it has loaded its persistent state
 * trace.step(me, state());                                   // any other change, such as a new commit_index
 * </pre>
 *
 * A state is Trace.of("role", "leader", "current_term", 3, ...) with role, current_term, voted_for, log, commit_index, last_applied,
 * next_index and match_index. A log entry has term, index and command. A message has type (request_vote, request_vote_response,
 * append_entries or append_entries_response), from, to, term and the fields of Figure 2.
 * `java Trace.java` prints an example. It needs Java 11 or later.
 */
public final class Trace {
    private final PrintStream out;

    public Trace(String file, String... nodes) throws IOException {
        this(file, false, nodes);
    }

    public Trace(String file, boolean restarting, String... nodes) throws IOException {
        this(new PrintStream(new FileOutputStream(file, restarting)), nodes);
    }

    public Trace(PrintStream out, String... nodes) {
        this.out = out;
        write(of("schema", "consensus-trace/1", "protocol", "raft", "nodes", Arrays.asList(nodes)));
    }

    public void line(String kind, String node, Map<String, Object> state, Map<String, Object> message, Object... sent) {
        double millisSince1970 = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) / 1e3;
        write(of("time", millisSince1970, "kind", kind, "node", node, "message", message, "sent",
                Arrays.asList(sent), "states", of(node, state)));
    }

    /** Records a step that no message, timer or client caused. */
    public void step(String node, Map<String, Object> state, Object... sent) {
        line("", node, state, null, sent);
    }

    /** Builds a JSON object from alternating names and values. */
    public static Map<String, Object> of(Object... fields) {
        Map<String, Object> all = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            all.put(fields[i].toString(), fields[i + 1]);
        }
        return all;
    }

    private synchronized void write(Map<String, Object> line) {
        // A single write leaves no half line if the process is killed.
        byte[] bytes = (json(line) + "\n").getBytes(StandardCharsets.UTF_8);
        out.write(bytes, 0, bytes.length);
        out.flush();
    }

    private static String json(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        List<String> parts = new ArrayList<>();
        if (value instanceof Map) {
            ((Map<?, ?>) value).forEach((name, part) -> parts.add(json(name.toString()) + ":" + json(part)));
            return "{" + String.join(",", parts) + "}";
        }
        if (value instanceof Iterable) {
            ((Iterable<?>) value).forEach(part -> parts.add(json(part)));
            return "[" + String.join(",", parts) + "]";
        }
        StringBuilder text = new StringBuilder("\"");
        for (char letter : value.toString().toCharArray()) {
            boolean plain = letter >= ' ' && letter != '"' && letter != '\\';
            text.append(plain ? String.valueOf(letter) : String.format("\\u%04x", (int) letter));
        }
        return text.append('"').toString();
    }

    public static void main(String[] args) {
        Trace trace = new Trace(System.out, "0", "1", "2");
        Map<String, Object> request = of("type", "request_vote", "from", "0", "to", "1", "term", 1, "last_log_index", 0,
                "last_log_term", 0);
        Map<String, Object> reply = of("type", "request_vote_response", "from", "1", "to", "0", "term", 1, "vote_granted",
                true);
        trace.line("timeout", "0", state("candidate"), null, request);
        trace.line("deliver", "1", state("follower"), request, reply);
        trace.line("deliver", "0", state("leader"), reply);
        Map<String, Object> noOp = of("term", 1, "index", 1, "command", null);
        trace.step("0", state("leader", noOp));
        trace.line("client_request", "0", state("leader", noOp, of("term", 1, "index", 2, "command", "x=1")), null);
    }

    private static Map<String, Object> state(String role, Object... log) {
        return of("role", role, "current_term", 1, "voted_for", "0", "log", Arrays.asList(log), "commit_index", 0);
    }
}

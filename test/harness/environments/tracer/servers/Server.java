import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/** See system.yaml. One thread handles all requests. */
public class Server {
  static final Pattern RECORD_PATTERN = Pattern.compile("(\\S+) (0|[1-9]\\d*)( \\w{8})?");
  static final Map<String, Long> writtenAt = new HashMap<>();
  static String bug;
  static Path path;
  static FileOutputStream log;

  record Entry(String key, String value) {
    String encode() {
      var text = key + " " + value;
      if (bug.equals("no-checksum")) return text + "\n";
      var crc = new CRC32();
      crc.update(text.getBytes(ISO_8859_1));
      return text + " " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }
  }

  static Entry decode(String line) {
    var match = RECORD_PATTERN.matcher(line);
    if (!match.matches()) return null;
    var entry = new Entry(match.group(1), match.group(2));
    return entry.encode().equals(line + "\n") ? entry : null;
  }

  static List<Entry> readRecords() throws IOException {
    var lines = new ArrayList<>(List.of(Files.readString(path, ISO_8859_1).split("\n", -1)));
    var tail = lines.remove(lines.size() - 1);
    var entries = new ArrayList<Entry>();
    for (var line : lines) {
      var entry = decode(line);
      if (entry != null) entries.add(entry);
    }
    // A whole record and one more byte is not a torn tail: its newline is damaged.
    var isTailDamaged = !tail.isEmpty() && decode(tail.substring(0, tail.length() - 1)) != null;
    if (!bug.equals("no-checksum") && (entries.size() < lines.size() || isTailDamaged))
      throw new IOException("bad checksum");
    return entries;
  }

  static void recover() throws IOException {
    var text = new StringBuilder();
    if (!Files.notExists(path)) {
      for (var entry : readRecords()) text.append(entry.encode());
    }
    log = new FileOutputStream(path + ".new");
    log.write(text.toString().getBytes(ISO_8859_1));
    log.getFD().sync();
    Files.move(Path.of(path + ".new"), path, StandardCopyOption.ATOMIC_MOVE);
    try (var directory = FileChannel.open(path.getParent())) {
      directory.force(true);
    }
  }

  static void sync() throws IOException {
    try {
      log.getFD().sync();
    } catch (IOException error) {
      if (!bug.equals("ignored-sync-error")) throw error;
    }
  }

  static void append(Entry entry) throws IOException {
    var now = System.currentTimeMillis();
    if (bug.equals("wall-clock") && now < writtenAt.getOrDefault(entry.key, 0L)) return;
    writtenAt.put(entry.key, now);
    log.write(entry.encode().getBytes(ISO_8859_1));
    // With this bug, the record waits for the kernel's write-back.
    if (!bug.equals("ack-before-sync")) sync();
  }

  static List<String> execute(String[] words) {
    var values = new ArrayList<String>();
    try {
      if (words.length > 1) {
        append(new Entry(words[0], words[1]));
      } else {
        for (var entry : readRecords()) {
          if (entry.key.equals(words[0])) values.add(entry.value);
        }
      }
    } catch (IOException error) {
      error.printStackTrace();
      System.exit(1);
    }
    return values;
  }

  static void handle(HttpExchange exchange) throws IOException {
    var values = execute(exchange.getRequestURI().getRawPath().substring(1).split("/"));
    var body = values.toString().getBytes(ISO_8859_1);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  public static void main(String[] args) throws IOException {
    path = Path.of(args[2], "records");
    bug = args[3];
    recover();
    var server = HttpServer.create(new InetSocketAddress(args[0], Integer.parseInt(args[1])), 0);
    server.createContext("/", Server::handle);
    server.start();
  }
}

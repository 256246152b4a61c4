import java.nio.channels.Selector;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

public class Timers {
  interface Wait {
    void run(long ms) throws Exception;
  }

  static void start(int seconds, Wait wait) {
    new Thread(() -> {
      long start = System.nanoTime();
      try {
        wait.run(1000L * seconds);
      } catch (Exception error) {
        error.printStackTrace();
      }
      double elapsed = (System.nanoTime() - start) / 1e9;
      synchronized (Timers.class) {
        System.out.println(seconds + ":" + elapsed);
      }
    }).start();
  }

  public static void main(String[] arguments) throws Exception {
    Selector selector = Selector.open();
    start(3, selector::select);
    start(9, ms -> new Semaphore(0).tryAcquire(ms, TimeUnit.MILLISECONDS));
    start(15, Thread::sleep);
    Thread.sleep(3_600_000);
  }
}

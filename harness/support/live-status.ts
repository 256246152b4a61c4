import { StatusLine } from './status-line.ts';

const redrawEveryMs = 1000;
/** Without a terminal, as in CI. */
const logEveryMs = 30_000;

/** Shows the current status until it is disposed: in place on a terminal, and otherwise as a line every so often. */
export class LiveStatus extends StatusLine implements Disposable {
  readonly #timer: NodeJS.Timeout;

  /** `status` returns undefined while there is nothing to say. */
  constructor(status: () => string | undefined, everyMs = logEveryMs, stream: NodeJS.WriteStream = process.stderr) {
    super(stream);
    const draw = (): void => {
      const text = status();
      if (text === undefined) this.clear();
      else if (this.rewrites) this.show(text);
      else this.log(text);
    };
    this.#timer = setInterval(draw, this.rewrites ? redrawEveryMs : everyMs).unref();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.clear();
  }
}

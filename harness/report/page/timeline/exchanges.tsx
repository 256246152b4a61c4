import type { StoredExchange, StoredRequests } from '../../../store/violation-record.ts';
import { curlCommand } from '../../issue/curl.ts';
import { CopyButton } from '../copy-button.tsx';

interface ExchangesProps {
  readonly operation: number;
  readonly requests: StoredRequests | undefined;
  readonly isSimulated: boolean;
}

/** The HTTP requests of one operation, with their responses. */
export function Exchanges({ operation, requests, isSimulated }: ExchangesProps) {
  const exchanges = requests?.operations.find((one) => one.operation === operation)?.exchanges ?? [];
  return (
    <div class="exchanges">
      <h3>Request and response</h3>
      {exchanges.length === 0 && <p class="hint">{whyMissing(requests, isSimulated)}</p>}
      {exchanges.map((exchange, at) => (
        <div key={`${operation} ${at}`}>
          <Message
            title={`${exchange.method} ${exchange.origin}${exchange.path}`}
            headers={exchange.headers}
            body={exchange.body}
          />
          <Message title={statusLine(exchange)} headers={exchange.responseHeaders} body={exchange.response} />
          <CopyButton text={() => curlCommand(exchange)}>copy as curl</CopyButton>
        </div>
      ))}
    </div>
  );
}

const statusLine = ({ status, node }: StoredExchange): string =>
  status === undefined ? `no response from ${node}` : `HTTP ${status} from ${node}`;

interface MessageProps {
  readonly title: string;
  readonly headers: Readonly<Record<string, string>> | undefined;
  readonly body: string | undefined;
}

function Message({ title, headers = {}, body }: MessageProps) {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  return (
    <>
      <details>
        <summary>{title}</summary>
        <pre>{lines.join('\n') || 'no headers'}</pre>
      </details>
      {body && <pre>{body}</pre>}
    </>
  );
}

function whyMissing(requests: StoredRequests | undefined, isSimulated: boolean): string {
  const inSimulation = isSimulated ? ' In simulation, a reference system gets its requests without HTTP.' : '';
  if (requests === undefined)
    return `Only runs with a violation keep their requests, and only those sent over HTTP.${inSimulation}`;
  if (requests.isPartial) return 'None is stored. This run kept only the requests nearest to the violation.';
  return 'No HTTP request was recorded for this operation.';
}

/** The supervisor's end of the VXLAN tunnels (RFC 7348), which give it Ethernet frames through a plain UDP socket. */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { ethernetBytes } from './frames.ts';
import { tunnelEnds, vxlanPort } from './layout.ts';

const headerBytes = 8;
const hasIdFlag = 0x08;
/** The kernel lowers it to its own limit. */
const bufferBytes = 8 * 2 ** 20;

export class Tunnel {
  /** `to` is the host whose tunnel has carried the frame. */
  onFrame: (to: number, frame: Buffer) => void = () => undefined;
  readonly #sender: Socket;

  private constructor(receiver: Socket, sender: Socket) {
    this.#sender = sender;
    receiver.on('message', (message) => {
      if (message.length >= headerBytes + ethernetBytes)
        this.onFrame(message.readUIntBE(4, 3) - 1, message.subarray(headerBytes));
    });
  }

  static async open(): Promise<Tunnel> {
    const receiver = createSocket({ type: 'udp4', recvBufferSize: bufferBytes });
    const sender = createSocket({ type: 'udp4', sendBufferSize: bufferBytes });
    receiver.bind(vxlanPort, tunnelEnds.supervisor);
    sender.connect(vxlanPort, tunnelEnds.hub);
    await Promise.all([once(receiver, 'listening'), once(sender, 'connect')]);
    return new Tunnel(receiver, sender);
  }

  send(to: number, frame: Buffer): void {
    this.#sender.send([Buffer.from([hasIdFlag, 0, 0, 0, 0, 0, to + 1, 0]), frame]);
  }
}

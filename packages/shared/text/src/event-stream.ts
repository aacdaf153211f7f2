/** One server-sent event. */
export interface StreamEvent {
  /** The event type; `message` by default. */
  readonly event: string;
  readonly data: string;
}

/**
 * Parses server-sent events (HTML standard, 9.2), for the client and for the dashboard in the browser. Only CR and LF
 * end a line. U+2028 and U+2029, which JSON leaves unescaped, are data.
 */
export class EventStreamParser {
  #line = '';
  #event = '';
  /** The data lines of the current event, each followed by LF. */
  #data = '';
  /** Whether the previous text ended with CR, which may be the first half of CRLF. */
  #isAfterCr = false;

  /** The number of characters held for an event that is not yet complete. */
  get pendingChars(): number {
    return this.#line.length + this.#data.length;
  }

  /** Consumes the next part of the stream, and returns the events that it completes. */
  push(text: string): StreamEvent[] {
    if (text === '') return [];
    const lines = (this.#isAfterCr && text.startsWith('\n') ? text.slice(1) : text).split(/\r\n?|\n/);
    this.#isAfterCr = text.endsWith('\r');
    lines[0] = `${this.#line}${lines[0] ?? ''}`;
    this.#line = lines.pop() ?? '';
    return lines.flatMap((line) => this.#readLine(line));
  }

  #readLine(line: string): StreamEvent[] {
    if (line === '') return this.#dispatch();
    const [, field, value = ''] = /^([^:]*):? ?(.*)$/s.exec(line) ?? [];
    if (field === 'event') this.#event = value;
    else if (field === 'data') this.#data += `${value}\n`;
    return [];
  }

  #dispatch(): StreamEvent[] {
    const event = this.#event || 'message';
    const events = this.#data === '' ? [] : [{ event, data: this.#data.slice(0, -1) }];
    this.#event = '';
    this.#data = '';
    return events;
  }
}

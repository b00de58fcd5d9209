// A kiosk is the tablet at the gate at which people scan their cards. Here, a card means one such scan. The kiosk keeps
// the cards that a server has confirmed for three days, and resends those that a restore from a backup has lost. They
// have a database of their own, so that their number does not slow down the queue of unsent cards (the outbox).
//
// Each card has a receipt with the epoch and the sequence number of its event. Every restore begins a new epoch. For
// example, a backup ends at event 900 of epoch A. After its restore, the card with the receipt (A, 950) is resent. Only
// the server's new receipt replaces the old one, so a reload, a lost response or a second restore needs no further
// state.
import { openStore, withTimeout } from "./disk";
import type { Body, Direction, Reply } from "./outbox";
import { belongsTo, type Labelled, labelled, type Server } from "./school";

const keepTime = 3 * 24 * 3_600_000;
const scanInterval = 10 * 60_000;
const pageSize = 100; // Reading all cards at once would delay the key events of a reader.

/** Receipt is the server's decision about a card. */
export interface Receipt extends Labelled {
  epoch: string;
  seq: number;
  at: number;
  type?: Direction;
  holder_id?: number;
}

/** Card is the record on the kiosk's disk: its fields must stay readable. It contains no name. */
export interface Card {
  key: string;
  body: Body;
  receipt: Receipt;
  confirmedAt: number; // when the receipt arrived, by the server's clock
}

/** History describes which events the server has. */
export interface History {
  school?: string;
  epoch: string;
  former_epochs?: Record<string, number>; // the last event that has survived, by epoch
  restored_at?: number; // the time of the last restore
}

/** Progress counts the kept cards that an epoch lacks. */
export interface Progress {
  epoch: string;
  pending: number;
  refused: number;
}

export interface CardStore {
  after(key: string): Promise<Card[]>; // the next page, in the order of the keys
  put(card: Card): Promise<unknown>;
  remove(key: string): Promise<unknown>;
}

export interface Deps {
  store: CardStore;
  send(key: string, body: Body & { resent: true; holder_id?: number }): Promise<Reply | undefined>;
  now(): number; // the server's time
}

export function cardStore(): CardStore {
  const cards = withTimeout(openStore("hadir-confirmed-cards", "cards", { keyPath: "key" }));
  return {
    after: (key) => cards<Card[]>("readonly", (store) => store.getAll(IDBKeyRange.lowerBound(key, true), pageSize)),
    put: (card) => cards("readwrite", (store) => store.put(card), "strict"),
    remove: (key) => cards("readwrite", (store) => store.delete(key)),
  };
}

const receiptOf = (answer: unknown): Receipt | undefined => (answer as { receipt?: Receipt } | undefined)?.receipt;

const serverOf = ({ school, epoch, former_epochs }: History): Server => ({ school, epoch, isRestored: former_epochs !== undefined });

const isOwn = (receipt: Receipt, history: History): boolean => belongsTo(serverOf(history), receipt, receipt.epoch);

/** isLost reports whether a restore of the school that has issued a receipt has lost its event. */
function isLost(receipt: Receipt, history: History): boolean {
  const { epoch, seq } = receipt;
  return isOwn(receipt, history) && epoch !== history.epoch && seq > (history.former_epochs?.[epoch] ?? 0);
}

export class ConfirmedCards {
  progress: Progress | undefined; // undefined until the cards are counted
  private isScanning = false;
  private lastScan: { epoch: string; at: number } | undefined; // the last complete one

  constructor(private readonly deps: Deps) {}

  /** keep stores a card if the server's answer contains a receipt. */
  async keep(key: string, body: Body, answer: unknown): Promise<void> {
    const receipt = receiptOf(answer);
    if (receipt) await this.deps.store.put({ key, body, receipt, confirmedAt: this.deps.now() });
  }

  /**
   * reconcile resends the cards that a history lacks, oldest first, and deletes the old cards that it contains. So no
   * card expires while its school's server is down. If the server stops deciding, the next call continues.
   */
  async reconcile(history: History): Promise<void> {
    const { epoch } = history;
    if (this.isScanning) return;
    if (this.lastScan?.epoch === epoch && Math.abs(this.deps.now() - this.lastScan.at) < scanInterval) return;

    this.isScanning = true;
    try {
      this.lastScan = undefined;
      const lost = await this.scan(history);
      if (await this.resendAll(lost, epoch)) this.lastScan = { epoch, at: this.deps.now() };
    } finally {
      this.isScanning = false;
    }
  }

  /** scan returns the lost cards, and passes the others to expireOrLabel. */
  private async scan(history: History): Promise<Card[]> {
    const lost: Card[] = [];
    let last = "";
    for (;;) {
      const page = await this.deps.store.after(last);
      if (page.length === 0) return lost;
      for (const card of page) {
        if (isLost(card.receipt, history)) lost.push(card);
        else await this.expireOrLabel(card, history);
        last = card.key;
      }
    }
  }

  /** resendAll reports whether it has reached the last card. */
  private async resendAll(lost: Card[], epoch: string): Promise<boolean> {
    this.progress = { epoch, pending: lost.length, refused: 0 };
    for (const card of lost) {
      const result = await this.resend(card);
      if (result === "undecided") return false;
      if (result === "refused") this.progress.refused += 1;
      this.progress.pending -= 1;
    }
    return true;
  }

  /**
   * expireOrLabel deletes a card of this school that is older than keepTime. A card from version 0.6.0 names no school,
   * so if it stays, it is labelled with what is known about its school.
   */
  private async expireOrLabel(card: Card, history: History): Promise<void> {
    const receipt = labelled(serverOf(history), card.receipt, card.receipt.epoch);
    // The age counts from the last restore at the earliest, because an even older backup may be restored next.
    const age = this.deps.now() - Math.max(card.confirmedAt, history.restored_at ?? 0);
    if (isOwn(receipt, history) && age > keepTime) await this.deps.store.remove(card.key);
    else if (receipt !== card.receipt) await this.deps.store.put({ ...card, receipt });
  }

  /** resend sends a card again, with the time, the direction and the holder that the server decided the first time. */
  private async resend(card: Card): Promise<"decided" | "refused" | "undecided"> {
    const { at, type, holder_id } = card.receipt;
    const decided = { client_time: new Date(at).toISOString(), ...(type && { type }), ...(holder_id && { holder_id }) };
    const reply = await this.deps.send(card.key, { ...card.body, ...decided, resent: true });
    if (reply?.status === 400) return "refused"; // The backup may lack a setting, such as barcodes. The next scan tries again.
    if (reply?.status !== 201 || !reply.answer) return "undecided";

    const receipt = receiptOf(reply.answer);
    await (receipt ? this.deps.store.put({ ...card, receipt, confirmedAt: this.deps.now() }) : this.deps.store.remove(card.key));
    return "decided";
  }
}

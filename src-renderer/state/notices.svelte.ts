import { untrack } from 'svelte';
import { failureOf } from '../../shared/contract/client.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { translated } from '../../shared/language/i18n.ts';
import { holdingButton } from './single-press.ts';

export interface Notice {
  readonly id: number;
  readonly tone: 'good' | 'bad';
  readonly text: string;
  readonly hint: string;
  /** An action failed while the page was hidden. */
  readonly isUnseen?: boolean;
}

const shownMax = 4;
const goodShownMs = 6_000;
const readingMsPerChar = 80;

/** Toast messages at the edge of the window. A success disappears by itself; a failure stays until it is dismissed. */
export class Notices {
  list = $state.raw<readonly Notice[]>([]);
  /** How many of the user's actions are in progress. */
  pending = $state(0);
  #next = 1;

  good(text: string, hint = ''): void {
    const id = this.#add({ tone: 'good', text, hint });
    setTimeout(() => this.dismiss(id), Math.max(goodShownMs, (text.length + hint.length) * readingMsPerChar));
  }

  bad(failure: Failure, isUnseen = false): void {
    this.#add({ tone: 'bad', text: translated(failure.message), hint: translated(failure.hint ?? ''), isUnseen });
  }

  /** Runs an action and shows a notice if it fails. Resolves to null on failure, so the caller only handles success. */
  async attempt<Value>(action: () => Promise<Value>): Promise<Value | null> {
    untrack(() => (this.pending += 1));
    try {
      return await holdingButton(action);
    } catch (error) {
      this.bad(failureOf(error), globalThis.document?.hidden);
      return null;
    } finally {
      untrack(() => (this.pending -= 1));
    }
  }

  dismiss(id: number): void {
    this.list = this.list.filter((notice) => notice.id !== id);
  }

  /** Removes the notices with this text, which is no longer true. */
  withdraw(text: string): void {
    this.list = this.list.filter((notice) => notice.text !== text);
  }

  #add(notice: Omit<Notice, 'id'>): number {
    const id = this.#next++;
    this.list = [...this.list, { id, ...notice }].slice(-shownMax);
    return id;
  }
}

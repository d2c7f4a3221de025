/** What the node and the view server send each other. Views are numbered by the node, from 1. */
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import type { ViewFlaw, ViewRequest } from '../../ports/file-view.ts';
import type { ViewJournal } from '../../ports/view-journal.ts';
import type { FileVersion, ViewSource } from '../../ports/view-source.ts';

/** A call of the `ViewSource` method of that name. */
export type SourceCall =
  | { readonly method: 'lookUp'; readonly path: string }
  | { readonly method: 'list'; readonly path: string; readonly program: string }
  | { readonly method: 'listAhead'; readonly path: string }
  | { readonly method: 'open'; readonly file: FileVersion; readonly program: string }
  | { readonly method: 'read'; readonly file: FileVersion; readonly start: number; readonly length: number }
  | { readonly method: 'readAhead'; readonly files: readonly FileVersion[] };

/** `lacks`: the source knew at once that the name does not exist. */
export type SourceAnswer<Call extends SourceCall = SourceCall> =
  Awaited<ReturnType<ViewSource[Call['method']]>> | ('lookUp' extends Call['method'] ? 'lacks' : never);

export interface ViewSettings extends Omit<ViewRequest, 'source'> {
  /** The view's folder in the mount. */
  readonly name: string;
  /** What the environment of the task's processes contains. */
  readonly mark: string;
}

/** The server answers each with `done`. Only `close` has a value. */
export type ServerRequest =
  | { readonly type: 'open'; readonly view: number; readonly settings: ViewSettings }
  | { readonly type: 'close'; readonly view: number }
  | { readonly type: 'discard'; readonly view: number }
  | { readonly type: 'end-waiting'; readonly failure: Failure };

export type ServerCommand =
  | (ServerRequest & { readonly id: number })
  | { readonly type: 'answer'; readonly view: number; readonly id: number; readonly answer: SourceAnswer }
  | { readonly type: 'fail'; readonly view: number; readonly failure: Failure }
  | { readonly type: 'resume' };

export type ServerReport =
  | { readonly type: 'mounted'; readonly path: string }
  | { readonly type: 'flaw'; readonly flaw: ViewFlaw }
  | { readonly type: 'done'; readonly id: number; readonly result: Result<ViewJournal | null> }
  | { readonly type: 'call'; readonly view: number; readonly id: number; readonly call: SourceCall }
  | { readonly type: 'failed'; readonly view: number; readonly failure: Failure };

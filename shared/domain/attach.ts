/** A client reaches its task with an HTTP upgrade of `/api/attach/TASK/CHANNEL`. After the response, bytes flow both ways. */
export const attachProtocol = 'skein-attach';
export const attachPath = '/api/attach/';

/** `interrupt` and `ctrl-c` carry no bytes. Both end the task: the first with SIGTERM, the second with SIGINT before that. */
export const attachChannels = ['stdio', 'port', 'interrupt', 'ctrl-c'] as const;
export type AttachChannel = (typeof attachChannels)[number];

/** The reason for a cancellation that tells the worker to send SIGINT first. */
export const ctrlCReason = 'Ctrl+C';

/** Whether a task's standard streams lead to its submitter's client directly, or through a pseudo-terminal. */
export const interactiveModes = ['pipe', 'terminal'] as const;

/**
 * The input of a terminal, one JSON line each. The first must be a size, and starts the command. `isEnd` marks the Ctrl+D that
 * stands for the end of the client's input, which nobody has typed.
 */
export type TerminalInput =
  | { readonly columns: number; readonly rows: number; readonly name: string }
  | { readonly base64: string; readonly isEnd?: true };

/** The folder in the home where an interrupted command leaves the cancellation of its job if the node does not answer. */
export const deferredCancellationsFolder = '.skein-cancel';

/** Deliberate bugs in the writer, each a change of its source text. The model must catch every one. */
import { registerHooks } from 'node:module';

interface Mutant {
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** Where the search begins, if few seeds catch this bug. It only saves time. */
  readonly firstSeed?: number;
}

const operations = 'user-files/file-operations.ts';

export const mutants: Readonly<Record<string, Mutant>> = {
  'replaces without looking again, as release 0.7 did': {
    file: operations,
    from: 'retries.run(path, () => replace(operation))',
    to: '(renameFileSync(operation.temporary, path), done)',
  },
  'does not look again before a retry': {
    file: operations,
    from: 'renameFileSync(toFsPath(temporary), toFsPath(path));\n    return done;',
    to: 'renameFileSync(toFsPath(temporary), toFsPath(path), { retry: true });\n    return done;',
    firstSeed: 310,
  },
  'does not check what an exchange has taken away': {
    file: operations,
    from: 'if (isCheckedFile(temporary, checked, expected)) return discardOld(temporary);\n  // The user',
    to: 'return discardOld(temporary);\n  // The user',
  },
  'deletes without looking again': {
    file: operations,
    from: 'retries.run(null, () => deleteFile(operation))',
    to: '(removeFileSync(path), done)',
  },
  'lets a new name replace a file that has appeared': {
    file: 'user-files/atomic-renames.ts',
    from: 'if (renameWithFlags(from, to, RENAME_NOREPLACE)) return true;',
    to: 'renameFileSync(from, to);\n  return true;',
  },
  'trusts the size and the time': {
    file: 'user-files/inspect-paths.ts',
    from: '(isUntouched && !expected.isRacy) ||',
    to: 'true ||',
  },
  'keeps no copies': {
    file: 'writer/copies.ts',
    from: 'if (oldFiles.length === 0) return;',
    to: 'return;',
  },
  'replaces a file although there is no room for its copy': {
    file: 'writer/copies.ts',
    from: "pending.outcome ??= { type: 'no-room' };",
    to: 'continue;',
  },
  'logs a step only after it has been taken': {
    file: 'writer/folder-writer.ts',
    from: 'const logged = await this.#logSteps(batch);\n      await stageFiles(batch, this.#store, retainedBlobs);\n      await this.#commit(batch);',
    to: 'await stageFiles(batch, this.#store, retainedBlobs);\n const open = withoutOutcome(batch).map((each) => ({ ...each }));\n await this.#commit(batch);\n await this.#logSteps(open);\n const logged = [];',
  },
  'keeps one copy of files with the same content': {
    file: 'writer/copies.ts',
    from: '-${hashOfName(this.#log, name)}',
    to: '-copy',
  },
  'leaves parked files after a crash': {
    file: 'writer/folder-writer.ts',
    from: 'await putBackParkedFiles(this.#log, files);',
    to: '',
  },
  'cleans parked files away': {
    file: 'writer/parked-files.ts',
    from: "[{ type: 'create', path, temporary: log.pathOf(at), isParked: true }]",
    to: "[{ type: 'discard', path: log.pathOf(at) }]",
  },
  'leaves the temporary files of steps that were not taken': {
    file: 'writer/folder-writer.ts',
    from: 'const untaken = batch.filter(isUntaken);',
    to: 'const untaken = [];',
  },
  'leaves a part of an append after an error': {
    file: 'user-files/append-file.ts',
    from: 'written > 0 && !rollBack(path, { inode, offset, written })',
    to: 'false',
  },
  'leaves a part of an append after a crash': {
    file: 'writer/interrupted-append.ts',
    from: 'if (written < part.bytes) {',
    to: 'if (false) {',
  },
  'cannot change a folder that its job has made read-only': {
    file: 'writer/read-only-folders.ts',
    from: 'await setModes(ownerWrite);',
    to: '',
  },
  'restores a file without its attributes': {
    file: 'writer/stage-files.ts',
    from: 'sourcePath === undefined ? [] : [sourcePath]',
    to: '[]',
  },
};

/** Call before the module is imported. */
export function installMutant(name: string): void {
  const { file, from, to } = mutants[name]!;
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(file)) return loaded;
      const source = Buffer.from(loaded.source as Uint8Array).toString();
      if (!source.includes(from)) throw new Error(`the mutant no longer fits ${file}`);
      return { ...loaded, source: source.replace(from, () => to) };
    },
  });
}

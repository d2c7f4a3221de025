/**
 * Python lists every folder in which it looks for a module, and `python -c` or a script looks in the task's folder first. That must
 * not count as evidence. `PYTHONSAFEPATH` would prevent it, but only from Python 3.11 on, and scripts could then no longer import the
 * modules beside them. So a start-up module makes Python look for each name in these folders, without listing them.
 */
import { writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { Variables } from '../attempt/attempt-context.ts';

const startupModule = (folders: readonly string[]): string => `# coding: utf-8
import os
import sys

FOLDERS = ${JSON.stringify(folders)}


def is_watched(path):
    return os.path.realpath(path or ".") in FOLDERS


def import_without_listing():
    from importlib.machinery import FileFinder, ModuleSpec, PathFinder, all_suffixes

    class NameFinder(FileFinder):
        def find_spec(self, fullname, target=None):
            base = os.path.join(self.path, fullname.rpartition(".")[2])
            for stem in (os.path.join(base, "__init__"), base):
                for suffix in sorted(all_suffixes(), key=lambda each: each.startswith(".py") and each != ".pyd"):
                    if os.path.isfile(stem + suffix):
                        from importlib.util import spec_from_file_location

                        return spec_from_file_location(fullname, stem + suffix)
            if not os.path.isdir(base):
                return None
            namespace = ModuleSpec(fullname, None)
            namespace.submodule_search_locations = [base]
            return namespace

    def path_hook(path):
        if not is_watched(path):
            raise ImportError(path)
        return NameFinder(path)

    sys.path_hooks.insert(0, path_hook)
    for path in [path for path in sys.path_importer_cache if is_watched(path)]:
        del sys.path_importer_cache[path]

    # Many packages look up their own version when they are imported.
    def find_distributions(context=None):
        from importlib.metadata import DistributionFinder

        fields = vars(context or DistributionFinder.Context())
        path = [each for each in fields.get("path", sys.path) if not is_watched(each)]
        return find_everywhere(DistributionFinder.Context(**dict(fields, path=path)))

    find_everywhere = getattr(PathFinder, "find_distributions", None)
    if find_everywhere:
        PathFinder.find_distributions = staticmethod(find_distributions)


def run_hidden_startup_module():
    sys.path[:] = [path for path in sys.path if path != os.path.dirname(__file__)]
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        pass
    finally:
        sys.modules.setdefault(__name__, this)


if sys.version_info >= (3, 4):
    import_without_listing()
run_hidden_startup_module()
`;

/** Writes the module into `directory`, and returns the variable that makes Python run it. `folders` are real paths. */
export async function keepPythonFromListing(
  folders: readonly string[],
  directory: string,
  { PYTHONPATH = '' }: Variables,
): Promise<Variables> {
  await writeFile(join(directory, 'sitecustomize.py'), startupModule(folders));
  return { PYTHONPATH: PYTHONPATH === '' ? directory : directory + delimiter + PYTHONPATH };
}

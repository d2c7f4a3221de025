"""Makes wheels without setuptools: as a project's build backend, or as `wheel_backend.py FOLDER NAME VERSION VALUE`."""

import pathlib
import sys
import zipfile


def write(folder, name, version, files):
    info = f"{name}-{version}.dist-info"
    files[f"{info}/METADATA"] = f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n"
    files[f"{info}/WHEEL"] = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    files[f"{info}/RECORD"] = "".join(f"{path},,\n" for path in [*files, f"{info}/RECORD"])
    wheel = pathlib.Path(folder, f"{name}-{version}-py3-none-any.whl")
    wheel.parent.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(wheel, "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return wheel.name


def build_wheel(folder, *_):
    [module] = pathlib.Path("src").glob("*.py")
    return write(folder, module.stem, "1", {module.name: module.read_text()})


def build_editable(folder, *_):
    [module] = pathlib.Path("src").glob("*.py")
    return write(folder, module.stem, "1", {f"{module.stem}.pth": str(module.parent.resolve())})


if __name__ == "__main__":
    write(*sys.argv[1:4], {f"{sys.argv[2]}.py": f"value = {sys.argv[4]!r}"})

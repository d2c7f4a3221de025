/** Tells which environment variables describe the user's machine or session, and would be wrong on another one. */

/** Regular expressions for whole names, by what sets them. */
const names = {
  login:
    'PATH HOME USER USERNAME LOGNAME SHELL MAIL HOSTNAME HOSTTYPE MACHTYPE OSTYPE TMPDIR TMP TEMP TZDIR MOTD_SHOWN',
  shell: String.raw`_\w* PWD OLDPWD SHLVL PS[0-4] PROMPT\w* HIST(FILE|SIZE|FILESIZE|CONTROL) ZDOTDIR USER_ZDOTDIR ZSH\w* FPATH
    BASH_ENV SHELLOPTS BASHOPTS (STARSHIP|POSH|P9K|ATUIN|DIRENV|FZF|FIG)_\w+ SUDO_\w+ (MAN|INFO|CD)PATH`,
  terminal: String.raw`TERM TERM_\w+ TERMINFO\w* TERMCAP TERMINAL_EMULATOR COLORTERM COLORFGBG LS_?COLORS LESS\w* PAGER EDITOR
    VISUAL BROWSER LC_TERMINAL\w* TMUX\w* STY ZELLIJ\w* SSH_\w+ GPG_\w+ INSIDE_EMACS NVIM\w* VIM\w* MYVIMRC SHELL_SESSION_\w+
    (ITERM|KITTY|WEZTERM|ALACRITTY|GHOSTTY|WARP|KONSOLE|TERMINATOR|TILIX|PTYXIS|VTE|XTERM|WT|VSCODE|CURSOR|ZED|JETBRAINS|INTELLIJ|PYCHARM|RSTUDIO|JPY)_\w+`,
  desktop: String.raw`DISPLAY WAYLAND_\w+ WINDOWID WINDOWPATH XAUTHORITY XMODIFIERS \w+_IM_MODULES? SESSION_MANAGER GDMSESSION
    (XDG|DBUS|DESKTOP|GNOME|KDE|GTK\d?|GDK|GIO|GJS|GSM|XCURSOR|IM_CONFIG|PAM|PULSE|SYSTEMD|SNAP|FLATPAK|CHROME|ELECTRON|ORIGINAL_XDG)_\w+ SNAP APPDIR APPIMAGE
    QT_(ACCESSIBILITY|QPA_PLATFORMTHEME|\w*SCALE\w*|WAYLAND\w+) INVOCATION_ID JOURNAL_STREAM MANAGERPID\w* MEMORY_PRESSURE_\w+ DEBUGINFOD_URLS`,
  macos: String.raw`XPC_\w+ COMMAND_MODE SECURITYSESSIONID LaunchInstanceID OSLogRateLimit MallocNanoZone Apple_\w+ DYLD_\w+ DEVELOPER_DIR SDKROOT`,
  windows: String.raw`ALLUSERSPROFILE (LOCAL)?APPDATA (Common)?Program(Data|Files|W6432) COMPUTERNAME ComSpec DriverData HOME(DRIVE|PATH|SHARE)
    LOGONSERVER NUMBER_OF_PROCESSORS OneDrive\w* PATHEXT PROCESSOR_\w+ PS(ModulePath|ExecutionPolicyPreference) SESSIONNAME CLIENTNAME
    System(Drive|Root) USER(DOMAIN\w*|DNSDOMAIN|PROFILE) windir (POWERSHELL|EFC|FPS_BROWSER|MINGW|ORIGINAL)_\w+ MSYS\w* EXEPATH PLINK_PROTOCOL WSL\w+
    VSCMD_\w+ (VC|VS)\w*(INSTALLDIR|TOOLS\w*) WindowsSdk\w+`,
  network: String.raw`(HTTPS?|FTP|ALL|NO)_PROXY SSL_CERT_\w+ \w+_(CA_BUNDLE|CA_CERTS\w*|CAINFO|CAFILE|SSL_ROOTS\w*) PIP_CERT KRB5\w+`,
  hardware: String.raw`\w+_VISIBLE_DEVICES CUDA_DEVICE_ORDER GPU_DEVICE_ORDINAL HSA_OVERRIDE_GFX_VERSION OPENBLAS_CORETYPE`,
  installations: String.raw`LD_(LIBRARY_PATH|PRELOAD) PKG_CONFIG_PATH (CONDA|MAMBA|PYENV|NVM|FNM|VOLTA|ASDF|MISE|RBENV|SDKMAN|HOMEBREW|NIX|LMOD|GSETTINGS)_\w+
    VIRTUAL_ENV\w* PYTHON(HOME|STARTUP|USERBASE|_BASIC_REPL) (JAVA|JDK|CARGO|RUSTUP|GEM|PNPM|ANDROID|CUDA)_HOME CUDA_PATH\w* GO(ROOT|PATH|BIN) MODULE(PATH|SHOME) LOADEDMODULES
    XML_CATALOG_FILES`,
  callers: String.raw`SKEIN\w* npm_\w+ INIT_CWD UV UV_RUN_\w+ MAKE(LEVEL|_TERM\w+) MFLAGS GIT_(ASKPASS|EDITOR|PAGER|EXEC_PATH|DIR|INDEX_FILE|PREFIX)
    NODE_CHANNEL_\w+ BUNDLED_DEBUGPY_PATH (PY)?DEBUGPY_\w+ PYDEVD_\w+`,
};

const machineName = new RegExp(`^(${Object.values(names).join(' ').split(/\s+/).join('|')})$`, 'i');

/** Words that users also choose for their own variables. They count only with a value such as the system gives them. */
const valuesByName: Readonly<Record<string, RegExp>> = {
  OS: /^Windows_NT$/,
  PUBLIC: /\\/,
  NODE: /[\\/]node(\.exe)?$/,
  COLOR: /^[01]$/,
  MAKEFLAGS: /--jobserver/,
  MPLBACKEND: /^module:/,
};

/** `isOfSession`: the node has the same value, so the variable was probably not set for this command. */
export function describesMachine(name: string, value: string, isOfSession: boolean): boolean {
  // Other machines may lack the session's locale, and would then not even read UTF-8. On macOS, the terminal sets it.
  const isSetByTerminal = process.platform === 'darwin' && /^(LANG|LC_CTYPE)$/.test(name);
  if (/^(LANG|LANGUAGE|LC_(?!TERMINAL)\w+)$/.test(name))
    return (isOfSession || isSetByTerminal) && !/^(C|POSIX)$/.test(value);
  // The session's time zone travels by itself, in a form that each system understands.
  if (name === 'TZ') return isOfSession || /^:?\//.test(value);
  return Object.hasOwn(valuesByName, name) ? valuesByName[name]?.test(value) === true : machineName.test(name);
}

/** Tells which environment variables describe the user's machine or session, and would be wrong on another one. */
import { localeVariables } from '../../../../shared/domain/locale.ts';

/** Regular expressions for whole names, by what sets them. */
const names = {
  login: [
    /PATH|HOME|USER|USERNAME|LOGNAME|SHELL|HOSTNAME|HOSTTYPE|MACHTYPE|OSTYPE|TMPDIR|TZDIR|LOCPATH|LOCALE_ARCHIVE\w*|MOTD_SHOWN|SUDO_\w+/,
  ],
  shell: [
    /_\w*|PWD|OLDPWD|SHLVL|PS[0-4]|PROMPT_COMMAND|HIST(FILE|SIZE|FILESIZE|CONTROL)|(USER_)?ZDOTDIR|ZSH\w*/,
    /(F|MAN|INFO|CD)PATH|BASH_ENV|SHELLOPTS|BASHOPTS|(STARSHIP|POSH|P9K|ATUIN|DIRENV|FZF)_\w+/,
  ],
  terminal: [
    /TERM|TERM_(PROGRAM\w*|SESSION_ID|FEATURES)|TERMINFO\w*|TERMCAP|TERMINAL_EMULATOR|LC_TERMINAL\w*|SHELL_SESSION_\w+/,
    /COLORTERM|COLORFGBG|LS_?COLORS|LESS(OPEN|CLOSE|_TERMCAP\w+)?|PAGER|EDITOR|TMUX\w*|STY|ZELLIJ\w*|SSH_\w+|GPG_\w+/,
    /(ITERM|KITTY|WEZTERM|ALACRITTY|GHOSTTY|KONSOLE|TERMINATOR|TILIX|PTYXIS|VTE|XTERM)_\w+|WT_(SESSION|PROFILE_ID)/,
    /WARP_(IS|USE|HONOR|TERMINAL|SHELL|CLIENT|CLI)_\w+/,
  ],
  editors: [
    /(VSCODE|ZED|JETBRAINS|INTELLIJ|PYCHARM|RSTUDIO|JPY|PYDEVD|DEBUGPY)_\w+|BUNDLED_DEBUGPY_PATH|CURSOR_TRACE_ID/,
    /\w+_SSE_PORT|ENABLE_IDE_INTEGRATION/,
    /INSIDE_EMACS|NVIM\w*|VIM(RUNTIME|_\w+)?|MYVIMRC|ELECTRON_(RUN_AS_NODE|NO_ATTACH_CONSOLE)|CHROME_(DESKTOP|CRASHPAD\w+)/,
  ],
  desktop: [
    /DISPLAY|WAYLAND_\w+|WINDOWID|WINDOWPATH|XAUTHORITY|XMODIFIERS|\w+_IM_MODULES?|SESSION_MANAGER|GDMSESSION/,
    /((ORIGINAL_)?XDG|DBUS|GNOME|KDE|GTK\d?|GDK|GIO|GJS|GSM|XCURSOR|IM_CONFIG|PAM|SYSTEMD|SNAP|FLATPAK)_\w+/,
    /DESKTOP_(SESSION|STARTUP_ID)|PULSE_SERVER|QT_(ACCESSIBILITY|QPA_PLATFORMTHEME|\w*SCALE\w*|WAYLAND\w+)/,
    /APPDIR|APPIMAGE|INVOCATION_ID|JOURNAL_STREAM|MANAGERPID\w*|MEMORY_PRESSURE_\w+|DEBUGINFOD_URLS/,
  ],
  macos: [
    /(XPC|Apple|DYLD)_\w+|COMMAND_MODE|SECURITYSESSIONID|LaunchInstanceID|OSLogRateLimit|MallocNanoZone/,
    /DEVELOPER_DIR|SDKROOT/,
  ],
  windows: [
    /ALLUSERSPROFILE|(LOCAL)?APPDATA|(Common)?Program(Data|Files|W6432)|COMPUTERNAME|ComSpec|DriverData|windir/,
    /HOME(DRIVE|PATH|SHARE)|System(Drive|Root)|USER(DOMAIN\w*|DNSDOMAIN|PROFILE)|LOGONSERVER|(SESSION|CLIENT)NAME/,
    /NUMBER_OF_PROCESSORS|PROCESSOR_\w+|OneDrive\w*|PATHEXT|PS(ModulePath|ExecutionPolicyPreference)/,
    /(POWERSHELL|EFC|FPS_BROWSER|MINGW|VSCMD)_\w+|ORIGINAL_(PATH|TE?MP)|MSYS\w*|EXEPATH|PLINK_PROTOCOL|WSL\w+/,
    /(VC|VS)\w*(INSTALLDIR|TOOLS\w*)|WindowsSdk\w+|CONFIG_SITE|PRINTER/,
  ],
  network: [
    /(HTTPS?|FTP|ALL|NO)_PROXY|(https?|ftp|all|no)_proxy/,
    /SSL_CERT_\w+|\w+_(CA_BUNDLE|CA_CERTS\w*|CAINFO|CAFILE|SSL_ROOTS\w*)|PIP_CERT|KRB5\w+/,
  ],
  hardware: [/\w+_VISIBLE_DEVICES|CUDA_DEVICE_ORDER|GPU_DEVICE_ORDINAL|HSA_OVERRIDE_GFX_VERSION|OPENBLAS_CORETYPE/],
  installations: [
    /(CONDA|MAMBA|PYENV|NVM|FNM|VOLTA|ASDF|MISE|RBENV|SDKMAN|HOMEBREW|NIX|LMOD|GSETTINGS)_\w+|VIRTUAL_ENV\w*/,
    /(JAVA|JDK|CARGO|RUSTUP|GEM|PNPM|ANDROID|CUDA)_HOME|CUDA_PATH\w*|GO(ROOT|PATH|BIN)|MODULE(PATH|SHOME)|LOADEDMODULES/,
    /LD_(LIBRARY_PATH|PRELOAD)|(PKG_CONFIG|ACLOCAL)_\w*PATH|PYTHON(HOME|STARTUP|USERBASE|_BASIC_REPL)|XML_CATALOG_FILES/,
  ],
  callers: [
    /SKEIN\w*|npm_\w+|NPM_CONFIG_\w+|INIT_CWD|NODE_CHANNEL_\w+|UV_RUN_\w+|MAKE(LEVEL|_TERM\w+)|MFLAGS/,
    /GIT_(ASKPASS|EDITOR|PAGER|EXEC_PATH|DIR|INDEX_FILE|PREFIX)/,
  ],
};

const patterns = Object.values(names).flatMap((group) => group.map(({ source }) => source));
/** Only Windows ignores the case of names. Elsewhere `term` and `user` are the user's own. */
const machineName = new RegExp(`^(${patterns.join('|')})$`, process.platform === 'win32' ? 'i' : '');

/** Words that users also choose for their own variables, such as `TEMP=0.7`. They count only with a value such as the system gives them. */
const ambiguousNames: readonly { readonly name: RegExp; readonly value: RegExp }[] = [
  { name: /^(TEMP|TMP|MAIL|PUBLIC|BROWSER|VISUAL|NODE|SNAP|UV)$/i, value: /^(\/|[A-Za-z]:[\\/])/ },
  { name: /^OS$/, value: /^Windows_NT$/ },
  { name: /^PROMPT$/, value: /\$[PG]|%[~{]/ },
  { name: /^COLOR$/, value: /^[01]$/ },
  { name: /^MAKEFLAGS$/, value: /--jobserver/ },
  { name: /^MPLBACKEND$/, value: /^module:/ },
];

/** What a task has from its node or its job, and what belongs to the one shell that has listed the login environment. */
const ownName =
  /^(PATH|HOME|USER|LOGNAME|SHELL|TMPDIR|TE?MP|TZ|_|PWD|OLDPWD|SHLVL|SSH_AUTH_SOCK|SSH_AGENT_PID|SKEIN\w*|VIRTUAL_ENV)$/i;

/** Whether tasks on the submitter's own machine take this variable from the login environment. */
export const isTakenFromLogin = (name: string): boolean => !ownName.test(name) && !localeVariables.includes(name);

/** `isOfSession`: the node has the same value, so the variable was probably not set for this command. */
export function describesMachine(name: string, value: string, isOfSession: boolean): boolean {
  // The locale travels by itself, since a machine may lack it.
  if (localeVariables.includes(name)) return true;
  // A relative search path, as in `LD_LIBRARY_PATH=.`, points into the job's folder.
  if (/^(DY)?LD_\w+$/.test(name) && !/(^|:)\//.test(value)) return false;
  // The session's time zone travels by itself, in a form that each system understands.
  if (name === 'TZ') return isOfSession || /^:?\//.test(value);
  return machineName.test(name) || ambiguousNames.some((rule) => rule.name.test(name) && rule.value.test(value));
}

/** The version shown to users. A unit test checks that it matches `package.json`. */
export const version = '0.10.0';

// Where the page of an architecture begins.
import { Architecture } from './architecture/app.js';

const architecture = new Architecture();
// For tests, and for the console.
Object.assign(window, { architecture });
architecture.start();

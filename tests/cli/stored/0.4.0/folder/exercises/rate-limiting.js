// Your answer to the lesson rate-limiting. Fill in the functions at the end, and run `faultlab lab check`.
// They must be pure: no global variables, no clock, no random numbers.

// A bucket holds at most this many tokens.
const BURST = 10;

// It gains one token in this time: five a second.
const INTERVAL = 200;

/**
 * The bucket of one caller. A new one is full.
 * @typedef {object} Bucket
 * @property {number} tokens How many tokens it has.
 * @property {number} refilled The time up to which tokens have been added.
 */

// Times are whole milliseconds.

function admit(bucket, now) {
  const due = Math.floor(Math.max(0, now - bucket.refilled) / INTERVAL);
  bucket.tokens = Math.min(BURST, bucket.tokens + due);
  // The rest of an interval counts towards the next token.
  bucket.refilled += due * INTERVAL;
  if (bucket.tokens === 0) return false;
  bucket.tokens--;
  return true;
}

function retryAfter(bucket, now) {
  return bucket.refilled + INTERVAL - now;
}

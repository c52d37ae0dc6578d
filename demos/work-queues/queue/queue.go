// Package queue is a work queue in Redis. It keeps each message until a worker acknowledges it,
// or until it has failed so often that it becomes a dead letter.
//
// A message can be delivered more than once, and can overtake others. Each operation is one Lua
// script, so a client that dies leaves nothing half done.
package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrEmpty means that no message is visible at the moment.
var ErrEmpty = errors.New("no message is visible")

// ErrIDInUse means that a message with the same ID and another body is in the queue, or dead.
var ErrIDInUse = errors.New("the ID belongs to another message")

// Config has the settings of a queue. All of its workers should use the same.
type Config struct {
	Name              string
	VisibilityTimeout time.Duration // how long a message is lent to a worker
	RetryDelay        time.Duration // after the first failure; it then doubles, up to an hour plus jitter
	MaxDeliveries     int
	AllowLoss         bool // lets Send use a Redis that can lose messages; see ErrNotDurable
}

// A Message is one delivery of a job.
type Message struct {
	ID       string
	Body     string
	Delivery int    // counts from 1
	tag      string // tells this job from a later one with the same ID
}

// A Queue is safe for concurrent use.
type Queue struct {
	redis  redis.Cmdable
	config Config
	keys   []string
}

// New returns the queue with the name in config. It does not contact Redis.
func New(client redis.Cmdable, config Config) (*Queue, error) {
	if config.Name == "" || config.MaxDeliveries < 1 {
		return nil, errors.New("a queue needs a name, and a limit of at least one delivery")
	}
	if config.VisibilityTimeout < time.Millisecond || config.RetryDelay < time.Millisecond {
		return nil, errors.New("the visibility timeout and the retry delay must be at least 1ms")
	}
	// The braces keep all keys on one node of a Redis Cluster.
	var keys []string
	for _, key := range []string{"due", "bodies", "deliveries", "dead", "tags"} {
		keys = append(keys, "{"+config.Name+"}:"+key)
	}
	return &Queue{client, config, keys}, nil
}

// When Redis is above maxmemory, it refuses the scripts that fill the queue. The others must go
// on, or the workers could never make room.
const (
	fills  = "#!lua"
	drains = "#!lua flags=allow-oom"
)

// script names the keys, and reads the clock of Redis, since those of the workers may differ.
// `due` is a sorted set of IDs, by the millisecond at which each becomes visible. The other keys
// are hashes by ID.
func script(header, body string) *redis.Script {
	return redis.NewScript(header + `
	local due, bodies, deliveries, dead, tags = unpack(KEYS)
	local time = redis.call('TIME')
	local now = time[1] * 1000 + math.floor(time[2] / 1000)
	local function remove(id)
		redis.call('ZREM', due, id)
		redis.call('HDEL', bodies, id)
		redis.call('HDEL', deliveries, id)
	end` + body)
}

var send = script(fills, `
	local known = redis.call('HGET', bodies, ARGV[1]) or redis.call('HGET', dead, ARGV[1])
	if known then return known == ARGV[2] and 1 or 0 end
	redis.call('HSET', bodies, ARGV[1], ARGV[2])
	redis.call('HSET', tags, ARGV[1], ARGV[3])
	return redis.call('ZADD', due, now, ARGV[1])`)

// Send adds a message, unless the same is in the queue or a dead letter. After an error other than
// ErrIDInUse or ErrNotDurable, send it again with the same ID.
func (q *Queue) Send(ctx context.Context, id, body string) error {
	if id == "" {
		return errors.New("a message needs an ID")
	}
	if err := q.checkDurable(ctx); err != nil {
		return fmt.Errorf("send %s: %w", id, err)
	}
	isStored, err := send.Run(ctx, q.redis, q.keys, id, body, rand.Text()).Bool()
	if err == nil && !isStored {
		err = ErrIDInUse
	}
	if err != nil {
		return fmt.Errorf("send %s: %w", id, err)
	}
	return nil
}

var receive = script(drains, `
	local timeout, limit = tonumber(ARGV[1]), tonumber(ARGV[2])
	for _, id in ipairs(redis.call('ZRANGEBYSCORE', due, '-inf', now, 'LIMIT', 0, 16)) do
		local body = redis.call('HGET', bodies, id)
		-- Count deliveries, not failures: a message that crashes its worker reports none.
		local delivery = redis.call('HINCRBY', deliveries, id, 1)
		if delivery <= limit then
			redis.call('ZADD', due, now + timeout, id)
			return {id, body, delivery, redis.call('HGET', tags, id)}
		end
		redis.call('HSET', dead, id, body)
		remove(id)
	end
	return false`)

// Receive lends out the message that has been visible longest, or returns ErrEmpty. It also does
// that after it has set 16 dead letters aside, so that one script never holds Redis up for long.
func (q *Queue) Receive(ctx context.Context) (Message, error) {
	timeout := q.config.VisibilityTimeout.Milliseconds()
	reply, err := receive.Run(ctx, q.redis, q.keys, timeout, q.config.MaxDeliveries).Slice()
	if errors.Is(err, redis.Nil) {
		return Message{}, ErrEmpty
	}
	if err != nil {
		return Message{}, fmt.Errorf("receive: %w", err)
	}
	id := reply[0].(string)
	body, hasBody := reply[1].(string)
	tag, hasTag := reply[3].(string)
	if !hasBody || !hasTag {
		return Message{}, fmt.Errorf("a key of message %s was evicted or deleted", id)
	}
	return Message{id, body, int(reply[2].(int64)), tag}, nil
}

var ack = script(drains, `
	if redis.call('HGET', tags, ARGV[1]) ~= ARGV[2] then return 0 end
	remove(ARGV[1])
	redis.call('HDEL', tags, ARGV[1])
	return redis.call('HDEL', dead, ARGV[1])`)

// Ack deletes a message. An ack that comes after the timeout counts too, since the work is done.
func (q *Queue) Ack(ctx context.Context, m Message) error {
	if err := ack.Run(ctx, q.redis, q.keys, m.ID, m.tag).Err(); err != nil {
		return fmt.Errorf("ack %s: %w", m.ID, err)
	}
	return nil
}

var nack = script(drains, `
	if redis.call('HGET', tags, ARGV[1]) ~= ARGV[2] then return 0 end
	if redis.call('HGET', deliveries, ARGV[1]) ~= ARGV[3] then return 0 end
	return redis.call('ZADD', due, now + ARGV[4], ARGV[1])`)

// Nack makes a message visible after the delay. It does nothing if another worker has received
// the message since, because that would cut the other's time short. Only after a Redrive, which
// counts deliveries anew, can a very late Nack still do so.
func (q *Queue) Nack(ctx context.Context, m Message, delay time.Duration) error {
	err := nack.Run(ctx, q.redis, q.keys, m.ID, m.tag, m.Delivery, delay.Milliseconds()).Err()
	if err != nil {
		return fmt.Errorf("nack %s: %w", m.ID, err)
	}
	return nil
}

// Len counts the messages, visible or hidden, without the dead letters.
func (q *Queue) Len(ctx context.Context) (int64, error) {
	length, err := q.redis.ZCard(ctx, q.keys[0]).Result()
	if err != nil {
		return 0, fmt.Errorf("count the messages: %w", err)
	}
	return length, nil
}

// DeadLetters returns the bodies of the messages that have reached the limit, by their IDs.
func (q *Queue) DeadLetters(ctx context.Context) (map[string]string, error) {
	letters, err := q.redis.HGetAll(ctx, q.keys[3]).Result()
	if err != nil {
		return nil, fmt.Errorf("list the dead letters: %w", err)
	}
	return letters, nil
}

var redrive = script(drains, `
	local body = redis.call('HGET', dead, ARGV[1])
	if not body then return 0 end
	redis.call('HDEL', dead, ARGV[1])
	redis.call('HSET', bodies, ARGV[1], body)
	return redis.call('ZADD', due, now, ARGV[1])`)

// Redrive moves a dead letter back into the queue, where its deliveries count from 1 again.
func (q *Queue) Redrive(ctx context.Context, id string) error {
	if err := redrive.Run(ctx, q.redis, q.keys, id).Err(); err != nil {
		return fmt.Errorf("redrive %s: %w", id, err)
	}
	return nil
}

package jobs

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Tasks and results are stored compressed with gzip, in memory and in Redis alike.

// maxInflated is the size limit of an uncompressed file or result.
const maxInflated = 256 << 20

// pack encodes a task as JSON, and compresses it. Errors: ErrTooLarge.
func pack(t Task) ([]byte, error) {
	raw, err := json.Marshal(t)
	if err != nil {
		return nil, fmt.Errorf("encode task: %w", err)
	}
	return deflate(raw)
}

// runTask unpacks and runs a task. It returns the result, and result.Body in compressed form.
func runTask(ctx context.Context, r Runner, id string, packed []byte) (result Result, body []byte, err error) {
	var t Task
	raw, err := inflate(packed)
	if err == nil {
		err = json.Unmarshal(raw, &t)
	}
	if err != nil {
		return result, nil, fmt.Errorf("%w: %w", ErrPermanent, err)
	}
	if result, err = r.RunJob(ctx, id, t); err != nil {
		return result, nil, err
	}
	body, err = deflate(result.Body)
	return result, body, err
}

func deflate(raw []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(raw)
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, fmt.Errorf("compress: %w", err)
	}
	if b.Len() > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes compressed, at most %d", ErrTooLarge, b.Len(), MaxBytes)
	}
	return b.Bytes(), nil
}

func inflate(packed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("decompress: %w", err)
	}
	raw, err := io.ReadAll(io.LimitReader(r, maxInflated+1))
	if err == nil && len(raw) > maxInflated {
		err = ErrTooLarge
	}
	return raw, err
}

/*
 * Gives the programs of one container a wall clock of their own, which Linux cannot. Preloaded, it adds the seconds in
 * OFFSET_FILE (64 bits, native byte order) to the time, and subtracts them from the deadlines that go to the kernel.
 * If STEPS_MONOTONIC is 1, the monotonic clocks are stepped too, as those of a guest that was paused are.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) \
  static __typeof__(name) *real; \
  if (!real) real = dlsym(RTLD_NEXT, #name)

static const int64_t none;
static const volatile int64_t *offset = &none;

__attribute__((constructor)) static void map_offset(void) {
  int file = open(OFFSET_FILE, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  void *mapped = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, file, 0);
  if (mapped != MAP_FAILED) offset = mapped;
  close(file);
}

/* No duration and no monotonic time reaches 30 years, so such a value is a time of the wall clock. */
static struct timespec for_kernel(struct timespec time) {
  if (STEPS_MONOTONIC || time.tv_sec > 1000000000) time.tv_sec -= *offset;
  return time;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  REAL(clock_gettime);
  int result = real(clock, now);
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  int is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME;
  if (result == 0 && (is_wall || (STEPS_MONOTONIC && is_monotonic))) now->tv_sec += *offset;
  return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  REAL(gettimeofday);
  int result = real(now, zone);
  if (result == 0) now->tv_sec += *offset;
  return result;
}

time_t time(time_t *copy) {
  REAL(time);
  time_t now = real(NULL) + *offset;
  if (copy) *copy = now;
  return now;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  REAL(pthread_cond_timedwait);
  struct timespec own = for_kernel(*deadline);
  return real(condition, mutex, &own);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
  REAL(sem_timedwait);
  struct timespec own = for_kernel(*deadline);
  return real(semaphore, &own);
}

int timerfd_settime(int timer, int flags, const struct itimerspec *next, struct itimerspec *previous) {
  REAL(timerfd_settime);
  struct itimerspec own = {next->it_interval, for_kernel(next->it_value)};
  return real(timer, flags, &own, previous);
}
